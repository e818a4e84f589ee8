/** Runs the pipelines from docs/pull-requests.md as GitHub and GitLab would, against a mock of each service. */
import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import fs from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { startHub, type HubProcess } from '../../support/hub-process';
import { nodesOf, textOf } from '../../support/markdown';
import { ctx, CTX, hasGit, removeTempDirs, tempDir, userEnv } from '../../support/processes';
import { connect, newProject, succeeded, type CliProject } from '../../support/projects';

interface Comment {
  readonly id: number;
  body: string;
  /** The comment's author. Absent if the CI job wrote the comment. */
  readonly by?: string;
}
interface Job {
  readonly script?: readonly string[];
  readonly steps?: readonly { readonly run?: string }[];
}

const [review, reviewOnGitLab, share, shareOnGitLab] = nodesOf(fs.readFileSync('docs/pull-requests.md', 'utf8'), 'code')
  .map(textOf)
  .filter((text) => /^(?:name|ctx[\w-]*):/.test(text))
  .map((text) => {
    const file = parse(text) as { readonly jobs?: Record<string, Job> } & Record<string, Job>;
    const [job] = Object.values(file.jobs ?? file);
    // GitLab runs all lines in one shell; GitHub runs each step in a separate shell.
    return job?.script ? [job.script.join('\n')] : (job?.steps ?? []).flatMap(({ run }) => run ?? []);
  });

/** A mock `gh` that stores comments in a file, and implements only the parts of `gh api` that the pipeline uses. */
const GH = `
const fs = require('node:fs');
const { GH_FILE, GH_TOKEN } = process.env;
if (GH_TOKEN !== 'secret') process.exit(4);
const words = process.argv.slice(2);
const after = (flag) => words[words.indexOf(flag) + 1];
const comments = JSON.parse(fs.readFileSync(GH_FILE, 'utf8'));
const place = words.find((word) => word.startsWith('repos/acme/shop/issues/'));
const id = Number(/comments\\/(\\d+)$/.exec(place)?.[1]);
const at = comments.findIndex((each) => each.id === id);
const body = words.includes('-f') ? after('-f').replace(/^body=/, '') : undefined;
const method = words.includes('-X') ? after('-X') : body === undefined ? 'GET' : 'POST';
if (method !== 'GET' && method !== 'POST' && at === -1) process.exit(1);
if (method === 'GET') {
  const [, mark] = /startswith\\("(.*)"\\)/.exec(after('--jq'));
  const own = after('--jq').includes('.user.login == "github-actions[bot]"') ? comments.filter(({ by }) => !by) : comments;
  for (const each of own) if (each.body.startsWith(mark)) console.log(each.id);
} else if (method === 'POST') comments.push({ id: comments.length + 7, body });
else if (method === 'PATCH') comments[at].body = body;
else comments.splice(at, 1);
fs.writeFileSync(GH_FILE, JSON.stringify(comments));`;

/**
 * Comments by other users. There are enough to fill more than one page, and one of them begins with the same text as
 * the CI job's comment.
 */
const OTHERS: readonly Comment[] = Array.from({ length: 101 }, (_, at) => ({
  id: at + 1,
  body: at === 0 ? '<!-- ctx review -->\nCopied from another request' : 'Looks good',
  by: 'bob',
}));

describe('merge request pipelines', function () {
  this.timeout(180_000);
  let hub: HubProcess;
  let shop: CliProject;
  let tools: string;
  let joinLine: string;
  let shareLine: string;

  const git = (...words: readonly string[]): void => {
    execFileSync('git', ['-c', 'user.name=ada', '-c', 'user.email=ada@example.org', ...words], {
      cwd: shop.dir,
      stdio: 'pipe',
    });
  };
  const commit = (message: string, edit: () => void): void => {
    edit();
    git('add', '-A');
    git('commit', '-qm', message);
  };
  const remove = (name: string) => () => fs.rmSync(path.join(shop.dir, `src/${name}.ts`));
  const invite = async (...words: readonly string[]): Promise<string> => {
    const place = { cwd: shop.dir, env: shop.env };
    const invited = await ctx(['hub', 'invite', ...words, '--data-dir', hub.dataDir, '--json'], place);
    return (JSON.parse(succeeded(invited).stdout) as { line: string }).line;
  };
  /** Runs the scripts in a fresh clone, with a fresh home directory. */
  const run = async (scripts: readonly string[] | undefined, more: Record<string, string>): Promise<void> => {
    assert.ok(scripts && scripts.length > 0, 'the docs have this pipeline');
    const dir = path.join(tempDir('ctx-job'), 'shop');
    git('clone', '-q', shop.dir, dir);
    const PATH = `${tools}${path.delimiter}${process.env['PATH'] ?? ''}`;
    const env = userEnv(tempDir('ctx-home'), { PATH, CTX_PACKAGE: 'git+https://example.org/ctx', ...more });
    for (const script of scripts) {
      await promisify(execFile)('bash', ['-eo', 'pipefail', '-c', script], { cwd: dir, env });
    }
  };
  /** Checks that the job creates, updates and removes its comment, and then posts nothing. */
  const checkComment = async (job: () => Promise<void>, comments: () => readonly Comment[]): Promise<void> => {
    git('checkout', '-q', '-B', 'change', 'main');
    const ours = (): readonly Comment[] => comments().filter(({ by }) => by === undefined);
    commit('Remove the pool', remove('pool'));
    await job();
    const [first] = ours();
    assert.match(first?.body ?? '', /^- This removes `src\/pool\.ts`, which the convention /m);
    commit('Remove the cart', remove('cart'));
    await job();
    assert.deepEqual([ours().length, ours()[0]?.id], [1, first?.id]);
    assert.match(ours()[0]?.body ?? '', /`src\/pool\.ts`[^]*`src\/cart\.ts`/);
    commit('Keep both', () => git('checkout', 'main', '--', 'src'));
    await job();
    commit('Have no entries', () => fs.rmSync(path.join(shop.dir, '.context'), { recursive: true }));
    await job();
    assert.deepEqual(comments(), OTHERS, 'the comments of others stay');
  };

  before(async function () {
    if (!hasGit || process.platform === 'win32') this.skip();
    hub = await startHub();
    shop = await newProject('shop');
    [joinLine, shareLine] = [await invite('reviewer', '--agent'), await invite('--repository', 'shop')];
    tools = tempDir('ctx-tools');
    fs.writeFileSync(path.join(tools, 'gh.cjs'), GH);
    const programs = {
      ctx: `node '${CTX}' "$@"`,
      gh: `node '${tools}/gh.cjs' "$@"`,
      npm: '[ "$*" = "install -g $CTX_PACKAGE" ]',
    };
    for (const [name, line] of Object.entries(programs)) {
      fs.writeFileSync(path.join(tools, name), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
    }
    execFileSync('git', ['init', '-q', '-b', 'main'], { cwd: shop.dir });
    commit('Start', () => {
      fs.mkdirSync(path.join(shop.dir, 'src'));
      for (const name of ['pool', 'cart'])
        fs.writeFileSync(path.join(shop.dir, `src/${name}.ts`), `export const ${name} = 1;\n`);
      fs.appendFileSync(shop.file('CONVENTIONS.md'), '- Connections come from `src/pool.ts`\n- Carts: `src/cart.ts`\n');
    });
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('GitHub: one comment, which is kept up to date', async () => {
    const file = path.join(tools, 'comments.json');
    fs.writeFileSync(file, JSON.stringify(OTHERS));
    const github = { GITHUB_BASE_REF: 'main', GITHUB_REPOSITORY: 'acme/shop', GH_TOKEN: 'secret', REQUEST: '12' };
    await checkComment(
      () => run(review, { ...github, GH_FILE: file, CTX_JOIN: joinLine }),
      () => JSON.parse(fs.readFileSync(file, 'utf8')) as readonly Comment[],
    );
  });

  it('GitLab: one comment, which is kept up to date', async () => {
    const notes = [...OTHERS];
    const server = http.createServer((request, response) => {
      const [, id] =
        /^\/api\/v4\/projects\/5\/merge_requests\/12\/notes(?:\/(\d+)|\?.*)?$/.exec(request.url ?? '') ?? [];
      let text = '';
      request.on('data', (part) => (text += String(part)));
      request.on('end', () => {
        const { body } = (text === '' ? {} : JSON.parse(text)) as { body: string };
        const at = notes.findIndex((note) => String(note.id) === id);
        if (request.method === 'POST') notes.push({ id: notes.length + 7, body });
        if (request.method === 'PUT') notes.splice(at, 1, { id: Number(id), body });
        if (request.method === 'DELETE') notes.splice(at, 1);
        const isKnown = request.headers['private-token'] === 'secret' && (id === undefined || at !== -1);
        response.statusCode = isKnown ? (request.method === 'DELETE' ? 204 : 200) : 404;
        const page = Number(/[?&]page=(\d+)/.exec(request.url ?? '')?.[1] ?? 1);
        const listed = notes.map((note) => ({ ...note, author: { id: note.by ?? 'job' } }));
        const answer = request.url === '/api/v4/user' ? { id: 'job' } : listed.slice((page - 1) * 100, page * 100);
        response.end(response.statusCode === 204 ? undefined : JSON.stringify(answer));
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const gitlab = {
      CI_API_V4_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}/api/v4`,
      ...{ CI_PROJECT_ID: '5', CI_MERGE_REQUEST_IID: '12', CI_MERGE_REQUEST_TARGET_BRANCH_NAME: 'main' },
    };
    try {
      await checkComment(
        () => run(reviewOnGitLab, { ...gitlab, GITLAB_TOKEN: 'secret', CTX_JOIN: joinLine }),
        () => notes,
      );
    } finally {
      server.close();
    }
  });

  it('both share the entries on the main branch', async () => {
    const web = await newProject('web');
    await connect(web, hub);
    git('checkout', '-q', 'main');
    for (const [scripts, variable, rule] of [
      [share, 'CTX_JOIN', 'Money is in cents'],
      [shareOnGitLab, 'CTX_SHARE', 'Names are English'],
    ] as const) {
      commit('Add a rule', () => fs.appendFileSync(shop.file('CONVENTIONS.md'), `- ${rule}\n`));
      await run(scripts, { [variable]: shareLine });
      succeeded(await web.ctx(['connection', 'sync']));
      assert.match(succeeded(await web.ctx(['list', '--hub'])).stdout, new RegExp(`shop +${rule}`));
    }
  });
});
