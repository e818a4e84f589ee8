/** Measures mirrors of repositories that are served over HTTPS: a first pass, idle mirrors, and a merge's delay. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import type { ServerResponse } from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { rootCertificates } from 'node:tls';
import { createGunzip } from 'node:zlib';
import { requestLocalHub } from '../../../core/machine/local-hub/control-client';
import { CHECK_INTERVAL_MS, getQuietIntervalMs } from '../../../hub/mirror/limits';
import type { MirrorList } from '../../../hub/mirror/organization/organization-actions';
import type { OrganizationPreview } from '../../../hub/mirror/organization/organization-service';
import type { MirrorPreview } from '../../../hub/mirror/preview';
import { makeAuthority, makePair } from '../../support/certificates';
import { listChildProcesses, peakMib } from '../../support/process-stats';
import { type Bench, Closer } from '../bench';
import { pause, startChild } from '../children';
import { CTX, type Hub, startHub } from '../hub';
import { HubCluster } from '../hub-cluster';
import { hasProc, residentBytes } from '../machine';
import { atMost, figureRow, missingRow, type Row } from '../report';
import { median } from '../statistics';

const GROUP = 'mirror';
const FACTS = { group: GROUP, durability: '' };
const MIB = 1024 * 1024;
const FIRST_MIRRORS = 100;
const ALL_MIRRORS = 500;
const PAGE_SIZE = 100;
const TIMEOUT_MS = 1_800_000;

const formatRecord = (number: number): string =>
  `# ${number}. Use option ${number}\n\nDate: 2025-01-05\n\n## Status\n\nAccepted\n\n## Context\n\n` +
  `${`Service ${number} is too slow when the queue is full, and its users have noticed. `.repeat(15)}\n\n` +
  `## Decision\n\n${`We move job ${number} to a worker, and retry it three times. `.repeat(15)}\n`;

/** Responds as GitHub Enterprise Server would, for an organization with one repository for each folder in `acme`. */
function respondFromApi(folder: string, url: URL, response: ServerResponse): void {
  const repositories = fs.readdirSync(path.join(folder, 'acme')).map((file) => {
    const name = path.basename(file, '.git');
    const id = Number(name.split('-')[1]);
    return { id, full_name: `acme/${name}`, private: false, fork: false, owner: {}, default_branch: 'main' };
  });
  const end = PAGE_SIZE * Number(url.searchParams.get('page'));
  const body =
    {
      '/api/v3/orgs/acme': { login: 'acme' },
      '/api/v3/orgs/acme/repos': repositories.slice(end - PAGE_SIZE, end),
    }[url.pathname] ?? repositories.find(({ full_name }) => url.pathname === `/api/v3/repos/${full_name}`);
  const headers = end < repositories.length ? { link: '<next>; rel="next"' } : {};
  response.writeHead(body === undefined ? 404 : 200, headers).end(JSON.stringify(body));
}

/** A code host with Git's smart protocol. Its own work isn't counted. */
class CodeHost {
  requestCount = 0;

  private constructor(
    private readonly folder: string,
    private readonly server: https.Server,
    /** The usual root certificates and the host's, because loading them is much of what a check costs. */
    readonly caFile: string,
  ) {}

  static async start(folder: string): Promise<CodeHost> {
    const authority = await makeAuthority(folder, 'bench');
    const { certFile, keyFile } = await makePair(folder, 'host', { authority });
    const caFile = path.join(folder, 'roots.pem');
    fs.writeFileSync(caFile, [...rootCertificates, authority.pem].join('\n'));
    const credentials = { cert: fs.readFileSync(certFile), key: fs.readFileSync(keyFile) };
    const server = https.createServer(credentials, (request, response) => {
      const url = new URL(request.url ?? '', 'https://127.0.0.1');
      if (url.pathname.startsWith('/api/')) return respondFromApi(folder, url, response);
      const isListing = request.method === 'GET';
      const repository = path.join(folder, url.pathname.replace(/\/(?:info\/refs|git-upload-pack)$/, ''));
      const args = ['upload-pack', '--stateless-rpc', ...(isListing ? ['--advertise-refs'] : []), repository];
      const git = spawn('git', ['-c', 'uploadpack.allowFilter=true', ...args], {
        env: { ...process.env, GIT_PROTOCOL: 'version=2' },
      });
      response.setHeader('content-type', `application/x-git-upload-pack-${isListing ? 'advertisement' : 'result'}`);
      (request.headers['content-encoding'] === 'gzip' ? request.pipe(createGunzip()) : request).pipe(git.stdin);
      git.stdout.pipe(response);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const host = new CodeHost(folder, server, caFile);
    server.on('request', () => host.requestCount++);
    return host;
  }

  get url(): string {
    return `https://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /**
   * Commits records to a repository, which is created if needed.
   * @returns its address
   */
  merge(name: string, firstNumber: number, count: number): string {
    const cwd = path.join(this.folder, name);
    fs.mkdirSync(path.join(cwd, 'docs/adr'), { recursive: true });
    for (let number = firstNumber; number < firstNumber + count; number++)
      fs.writeFileSync(path.join(cwd, `docs/adr/${String(number).padStart(4, '0')}-option.md`), formatRecord(number));
    const settings = ['-c', 'user.name=ada', '-c', 'user.email=ada@example.org', '-c', 'commit.gpgSign=false'];
    for (const args of [
      ['init', '-b', 'main'],
      ['add', '.'],
      ['commit', '-m', name],
    ])
      execFileSync('git', [...settings, ...args], { cwd, stdio: 'ignore' });
    return `${this.url}/${name}`;
  }

  close(): void {
    this.server.closeAllConnections();
    this.server.close();
  }
}

/** A hub and its mirror process. */
const listProcesses = (hubPid: number): readonly number[] => [hubPid, ...listChildProcesses(hubPid, 'mirror.js')];

/** Includes the Git processes that have ended. */
function readCpuSeconds(hubPid: number): number {
  const ticks = listProcesses(hubPid).flatMap((pid) =>
    fs
      .readFileSync(`/proc/${pid}/stat`, 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ')
      .slice(11, 15),
  );
  return ticks.reduce((sum, count) => sum + Number(count), 0) / 100;
}

/** Does what `ctx hub mirror --org <url> --token-file <file> --yes` does. */
async function addOrganization(dataDir: string, url: string, expectedCount: number, guides?: true): Promise<void> {
  const tokenFile = path.join(path.dirname(dataDir), 'token');
  fs.writeFileSync(tokenFile, 'made-up');
  const preview = await requestLocalHub(dataDir, 'mirror_org_preview', { url, tokenFile, guides }, TIMEOUT_MS);
  const { planId } = preview as OrganizationPreview;
  const { mirrors } = (await requestLocalHub(dataDir, 'mirror_org_add', { planId }, TIMEOUT_MS)) as MirrorList;
  const count = mirrors.filter(({ state }) => state === 'ok').length;
  if (count !== expectedCount) throw new Error(`${count} of ${expectedCount} repositories were mirrored`);
}

class MirroringHub {
  private constructor(
    readonly hub: Hub,
    readonly dataDir: string,
  ) {}

  static async start(bench: Bench, { caFile }: CodeHost): Promise<MirroringHub> {
    const home = bench.place.dir('home');
    // This variable would win over any setting.
    process.env['GIT_SSL_CAINFO'] = caFile;
    process.env['NODE_EXTRA_CA_CERTS'] = caFile;
    const dataDir = path.join(home, 'data');
    return new MirroringHub(await startHub(dataDir), dataDir);
  }

  get pids(): readonly number[] {
    return listProcesses(this.hub.child.pid);
  }

  readCpuSeconds(): number {
    return readCpuSeconds(this.hub.child.pid);
  }

  /** Does what `ctx hub mirror <url> --yes` does: a preview, and the first pass. */
  async add(url: string): Promise<void> {
    const preview = await requestLocalHub(this.dataDir, 'mirror_preview', { url, folder: '' }, TIMEOUT_MS);
    await requestLocalHub(this.dataDir, 'mirror_add', (preview as MirrorPreview).settings, TIMEOUT_MS);
  }

  /**
   * Starts `ctx listen` in a new project.
   * @returns a function that waits until it has printed a text
   */
  async listen(closer: Closer): Promise<(text: string) => Promise<unknown>> {
    const cwd = path.join(path.dirname(this.dataDir), 'reader');
    fs.mkdirSync(cwd);
    const options = {
      cwd,
      env: { ...process.env, HOME: cwd, CTX_HOME: path.join(cwd, 'home'), CTX_HUB_DATA_DIR: this.dataDir },
    };
    execFileSync(process.execPath, [CTX, 'init', '--share'], { ...options, stdio: 'pipe' });
    const reader = await startChild('ctx listen', process.execPath, [CTX, 'listen'], options);
    closer.add({ close: () => reader.stop() });
    return (text) => reader.says(new RegExp(text), TIMEOUT_MS);
  }

  close(): Promise<void> {
    return this.hub.close();
  }
}

async function measureFirstPass(bench: Bench, host: CodeHost, count: number): Promise<readonly Row[]> {
  bench.say(`mirror, first pass of ${count} records`);
  const url = host.merge(`records-${count}`, 1, count);
  const runs: Record<'cpu' | 'time' | 'memory', number>[] = [];
  for (let run = 0; run < (bench.quick ? 1 : 3); run++) {
    const hub = await MirroringHub.start(bench, host);
    try {
      const cpuBefore = hub.readCpuSeconds();
      const startedAt = performance.now();
      await hub.add(url);
      const time = (performance.now() - startedAt) / 1000;
      runs.push({ cpu: hub.readCpuSeconds() - cpuBefore, time, memory: peakMib(hub.pids[1]) ?? NaN });
      const { sequence } = (await hub.hub.openSession()).hello.head;
      if (sequence !== count) throw new Error(`${sequence} of ${count} records were published`);
    } finally {
      await hub.close();
    }
  }
  const figures = [
    ['cpu', 'CPU time', 's'],
    ['time', 'time', 's'],
    ['memory', 'peak of the mirror process', 'MiB'],
  ] as const;
  return figures.map(([key, name, unit]) =>
    figureRow({ ...FACTS, name: `adding ${count} records: ${name}`, unit, ours: median(runs.map((run) => run[key])) }),
  );
}

async function measureManyMirrors(bench: Bench, host: CodeHost, closer: Closer): Promise<readonly Row[]> {
  const hub = closer.add(await MirroringHub.start(bench, host));
  const waitForText = await hub.listen(closer);
  const [firstCount, count] = bench.quick ? [5, 10] : [FIRST_MIRRORS, ALL_MIRRORS];
  const addRepositories = async (from: number, to: number): Promise<number> => {
    bench.say(`mirror, adding ${to - from} repositories`);
    for (let index = from; index < to; index++) host.merge(`acme/service-${index}.git`, 1, 10);
    const cpuBefore = hub.readCpuSeconds();
    await addOrganization(hub.dataDir, `${host.url}/acme`, to - from);
    return hub.readCpuSeconds() - cpuBefore;
  };
  const addingSeconds = await addRepositories(0, firstCount);

  bench.say('mirror, merges without --now');
  // The merges are spread over one interval, so that one of them just misses its mirror's check.
  const mergeCount = Math.min(firstCount, 20);
  const delays = await Promise.all(
    Array.from({ length: mergeCount }, async (_, index) => {
      await pause((index * CHECK_INTERVAL_MS) / mergeCount);
      host.merge('acme/service-0.git', 100 + index, 1);
      const mergedAt = performance.now();
      await waitForText(`Use option ${100 + index}`);
      return (performance.now() - mergedAt) / 1000;
    }),
  );
  await addRepositories(firstCount, count);
  bench.say(`mirror, ${count} idle mirrors`);
  // Each mirror is checked once in this time.
  const cpuBefore = hub.readCpuSeconds();
  const startedAt = performance.now();
  await pause(getQuietIntervalMs(count));
  const percent = ((hub.readCpuSeconds() - cpuBefore) / ((performance.now() - startedAt) / 1000)) * 100;
  const memory = hub.pids.reduce((bytes, pid) => bytes + residentBytes(pid), 0) / MIB;
  const idle = `${count} idle mirrors, with the hub and Git`;
  return [
    figureRow({
      ...FACTS,
      name: `adding ${firstCount} repositories of 10 records: CPU time`,
      unit: 's',
      ours: addingSeconds,
      goal: atMost(60),
    }),
    figureRow({ ...FACTS, name: `${idle}: CPU usage`, unit: '% of a core', ours: percent, goal: atMost(10) }),
    figureRow({ ...FACTS, name: `${idle}: memory`, unit: 'MiB', ours: memory, goal: atMost(300) }),
    figureRow({ ...FACTS, name: 'merge to reader, median', unit: 's', ours: median(delays) }),
    figureRow({ ...FACTS, name: 'merge to reader, slowest', unit: 's', ours: Math.max(...delays), goal: atMost(90) }),
  ];
}

export async function mirrorGroup(bench: Bench): Promise<readonly Row[]> {
  if (!hasProc) return [missingRow({ group: GROUP, name: 'mirrors', note: 'measuring CPU time requires /proc' })];
  const closer = new Closer();
  try {
    const host = closer.add(await CodeHost.start(bench.place.dir('code-host')));
    return [
      ...(await measureFirstPass(bench, host, 300)),
      ...(await measureFirstPass(bench, host, 3_000)),
      ...(await measureManyMirrors(bench, host, closer)),
    ];
  } finally {
    await closer.closeAll();
  }
}

/** Compares a single hub with a cluster, on the same idle repositories with one guide each. */
export async function mirrorNodesGroup(bench: Bench): Promise<readonly Row[]> {
  const facts = { group: 'mirror-nodes', durability: '' };
  if (!hasProc) return [missingRow({ ...facts, name: 'mirrors', note: 'measuring CPU time requires /proc' })];
  const count = bench.quick ? 10 : ALL_MIRRORS;
  const closer = new Closer();
  try {
    const folder = bench.place.dir('code-host');
    const host = closer.add(await CodeHost.start(folder));
    for (let index = 0; index < count; index++) {
      const name = `acme/service-${index}.git`;
      fs.mkdirSync(path.join(folder, name), { recursive: true });
      fs.writeFileSync(path.join(folder, name, 'README.md'), `# Service ${index}\n\nStart it before the workers.\n`);
      host.merge(name, 1, 10);
    }
    /** Each mirror is checked once in an interval. The first one lets every node fetch. */
    const measureIdle = async (dataDir: string, pids: readonly number[]) => {
      await addOrganization(dataDir, `${host.url}/acme`, count, true);
      await pause(getQuietIntervalMs(count));
      const requestsBefore = host.requestCount;
      const cpuBefore = pids.map(readCpuSeconds);
      const seconds = (2 * getQuietIntervalMs(count)) / 1000;
      await pause(seconds * 1000);
      const percents = pids.map((pid, index) => ((readCpuSeconds(pid) - (cpuBefore[index] ?? 0)) / seconds) * 100);
      return { requests: host.requestCount - requestsBefore, percents };
    };
    bench.say(`mirror-nodes, ${count} idle mirrors on a single hub`);
    const hub = await MirroringHub.start(bench, host);
    const single = await measureIdle(hub.dataDir, []).finally(() => hub.close());
    bench.say(`mirror-nodes, ${count} idle mirrors on three nodes`);
    const { nodes } = closer.add(await HubCluster.start(bench.place.dir('cluster')));
    const pids = nodes.map(({ child }) => child.pid);
    const { requests, percents } = await measureIdle(nodes[0]?.dataDir ?? '', pids);
    const [runner = NaN, ...others] = percents;
    const unit = '% of a core';
    return [
      figureRow({ ...facts, name: 'requests from a single hub', unit: 'requests', ours: single.requests }),
      figureRow({ ...facts, name: 'requests from three nodes', unit: 'requests', ours: requests }),
      figureRow({ ...facts, name: 'the runner: CPU usage', unit, ours: runner }),
      figureRow({
        ...facts,
        name: 'the busier other node: CPU usage',
        unit,
        ours: Math.max(...others),
        goal: atMost(2),
      }),
    ];
  } finally {
    await closer.closeAll();
  }
}
