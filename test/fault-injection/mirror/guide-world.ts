/** A real cluster that grows from one node, and mirrors a repository whose guides share lines and images. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { GUIDE_SEARCH_PATH, type GuideSearchResponse } from '../../../core/model/protocol/guide-search';
import { IMAGE_READ_PATH, type ImageReadResponse } from '../../../core/model/protocol/images';
import { auditPath } from '../../../hub/monitoring/audit-log';
import { secretFileIn, startNode } from '../../support/cluster-processes';
import { sendWithToken } from '../../support/guide-permissions';
import { registerClient, startHub } from '../../support/hub-process';
import { createPng } from '../../support/images';
import { GUIDE_QUERY, MirrorNode } from '../../support/mirror-nodes';
import { freePort } from '../../support/ports';
import { tempDir, until } from '../../support/processes';
import { secretSamples } from '../../support/secret-samples';
import { formatGuide } from '../../support/served-guides';
import { type Files, formatAdr, newUpstream } from '../../support/upstream';
import type { Random } from '../simulation/random';
import { GuideModel, type Mark, type Pages, toFirstName } from './guide-model';

/** Another build's `ctx.js`, to see the simulation fail. */
export const PROGRAM = process.env['CTX_MIRROR_PROGRAM'];
const WAIT_MS = 60_000;

const toFile = (name: string): string => `docs/${name}.md`;
const createDataDir = (): string => path.join(tempDir('ctx-node'), 'data');

/** An image's marker is its width, which is its page's number. */
const toWidth = (name: string): number => Number(name.replace('page', ''));

const CHAPTER_MARKER = 'chaptermarker';
/** One record is redacted, and the other held back. Both are then deleted, and their chapters stay in the branch. */
const RECORDS = {
  'docs/adr/0001-queue.md': formatAdr('1. Use a queue'),
  'docs/adr/0002-keys.md': formatAdr('2. Rotate the keys', secretSamples(1)[0]?.text),
};
const CHAPTERS = {
  'docs/adr/0001-queue/costs.md': formatGuide('Costs', CHAPTER_MARKER),
  'docs/adr/0002-keys/owners.md': formatGuide('Owners', CHAPTER_MARKER),
};

/** Copies of the nodes' audit logs, and the marks in them that are newer than the backup. */
interface AuditCopy {
  readonly files: readonly string[];
  readonly marks: readonly Mark[];
}

export interface Backup {
  readonly dir: string;
  readonly model: GuideModel;
  /** What operators have done since. */
  readonly marks: Mark[];
  /** The audit logs from just before the last of those. */
  oldAudit?: AuditCopy;
}

export class GuideWorld {
  readonly steps: string[] = [];
  readonly model = new GuideModel();
  readonly nodes: MirrorNode[] = [];
  tip: Pages = new Map();
  backup: Backup | undefined;
  private readonly shop = newUpstream('shop');
  private readonly secretFile = secretFileIn(tempDir('ctx-secret'));
  private readonly addresses: string[] = [];
  /** The first name of every page that there has been. The page `tip` shows a copy of each one's image. */
  private readonly illustrated = new Set<string>();
  private usesFileUrl = false;
  private token = '';
  private counter = 0;
  /** A page names the last commit, so that a node that lags never looks right. */
  private lastCommit = '';

  constructor(readonly random: Random) {}

  async setUp(): Promise<void> {
    const node = await this.addNode();
    this.token = (await registerClient(node.hub, 'reader')).token;
    this.commit(this.createName('page'), []);
    this.shop.merge({ ...RECORDS, ...CHAPTERS });
    await this.run(node, 'mirror', this.shop.dir, '--guides', '--images', '--yes');
    await this.run(node, 'redact', '1');
    this.merge(Object.fromEntries(Object.keys(RECORDS).map((file) => [file, undefined])));
    await this.pass();
  }

  /** Replaces the mirror by one with another address for the same repository. */
  async replaceMirror(): Promise<void> {
    this.usesFileUrl = !this.usesFileUrl;
    const address = this.usesFileUrl ? `file://${this.shop.dir}` : this.shop.dir;
    await this.run(this.pickNode(), 'mirror', address, '--project', 'shop', '--yes');
    await this.check();
  }

  async mark({ command, name }: Omit<Mark, 'lines'>): Promise<void> {
    const mark = { command, name, lines: this.model.published.get(name) ?? [] };
    if (this.backup !== undefined) this.backup.oldAudit = this.copyAudit(this.backup);
    await this.run(this.pickNode(), command, `shop/${toFile(name)}`);
    this.backup?.marks.push(mark);
    this.model.apply(mark);
  }

  createName(prefix: 'page' | 'line' | 'commit'): string {
    return `${prefix}${++this.counter}`;
  }

  pickNode(): MirrorNode {
    return this.random.oneOf(this.nodes.filter(({ isRunning }) => isRunning)) ?? assert.fail();
  }

  /** @param lines undefined deletes the page */
  commit(name: string, lines: readonly string[] | undefined): void {
    this.merge(this.changePage(name, lines));
    this.steps.push(`${name} ${lines === undefined ? 'is deleted' : `has [${lines.join()}]`}`);
  }

  rename(name: string): void {
    const lines = this.tip.get(name) ?? assert.fail();
    this.merge({ ...this.changePage(name, undefined), ...this.changePage(`${name}-moved`, lines) });
    this.steps.push(`${name} is renamed`);
  }

  run(node: MirrorNode, ...args: readonly string[]): Promise<string> {
    this.steps.push(`node ${this.nodes.indexOf(node)}: ctx hub ${args.join(' ')}`);
    return node.run(...args);
  }

  /** The node takes the mirror over, unless it runs it already. */
  async pass(node = this.pickNode()): Promise<void> {
    await this.run(node, 'mirror', '--now');
    await this.check();
  }

  /** Call this after a pass. */
  async check(model = this.model, nodes: readonly MirrorNode[] = this.nodes): Promise<void> {
    model.runPass(this.tip);
    const pages: Pages = new Map([...model.published, ['tip', [this.lastCommit]]]);
    const guides = [...pages].map(([name, lines]) => `${toFile(name)} ${lines.join()}`).sort();
    const images = [...this.illustrated].filter((name) => !model.isMarked(name)).map(toWidth);
    const expected = [...guides, `images ${images.join()}`];
    for (const node of nodes.filter(({ isRunning }) => isRunning)) {
      let served: readonly string[] = [];
      const isRight = async (): Promise<boolean> => {
        served = [...(await this.listServed(node)), `images ${(await this.listImages(node)).join()}`];
        return served.join() === expected.join();
      };
      await until('the node serves what the model does', isRight, WAIT_MS).catch(() =>
        assert.deepEqual(served, expected, `node ${this.nodes.indexOf(node)} serves ${served.join('; ')}`),
      );
      const log = fs.readFileSync(path.join(node.dataDir, 'entries.jsonl'), 'utf8');
      assert.ok(!log.includes(CHAPTER_MARKER), 'A chapter was published as a record');
    }
  }

  async addNode(): Promise<MirrorNode> {
    const port = await freePort();
    const [first] = this.nodes;
    const address = `127.0.0.1:${port}`;
    this.addresses.push(address);
    const options = { port, peers: [...this.addresses], secretFile: this.secretFile };
    const node = new MirrorNode(createDataDir(), ({ dataDir, clock: { env } }, program) =>
      startNode({ ...options, dataDir, env, program }),
    );
    this.nodes.push(node);
    const joining = node.restart(PROGRAM);
    await first?.waitFor(/cluster_changed/, 'peer', 'add', address, '--json');
    await joining;
    await this.waitUntilHealthy();
    return node;
  }

  async waitUntilHealthy(): Promise<void> {
    for (const node of this.nodes) await node.waitFor(/"state":"healthy"/, 'status', '--json');
  }

  /** Restores the backup with no audit log, an old one and the current one. */
  async checkRestores(backup: Backup): Promise<void> {
    const audits = [{ files: [], marks: [] }, backup.oldAudit ?? assert.fail(), this.copyAudit(backup)];
    // Wait for all, so that a failure leaves no hub running.
    const results = await Promise.allSettled(audits.map((audit) => this.checkRestore(backup, audit)));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  deleteIndex(node: MirrorNode): void {
    this.steps.push(`node ${this.nodes.indexOf(node)} loses its index`);
    fs.rmSync(path.join(node.dataDir, 'guides'), { recursive: true });
  }

  /** Restores the backup as a hub of its own, which then follows the branch from the backup's state. */
  private async checkRestore(backup: Backup, audit: AuditCopy): Promise<void> {
    const node = new MirrorNode(createDataDir(), ({ dataDir }, program) =>
      startHub({ dataDir, ...(program && { program }) }),
    );
    const model = new GuideModel(backup.model);
    for (const mark of audit.marks) model.apply(mark);

    await this.run(
      node,
      'restore',
      backup.dir,
      ...audit.files.flatMap((file) => ['--audit-file', file]),
      '--yes',
      '--confirm-access',
    );
    await node.restart(PROGRAM);
    try {
      await this.run(node, 'mirror', '--resume', '--yes');
      await this.check(model, [node]);
    } finally {
      await node.kill();
    }
  }

  private copyAudit({ marks }: Backup): AuditCopy {
    const folder = tempDir('ctx-audit');
    const files = this.nodes.map(({ dataDir }, index) => {
      const copy = path.join(folder, `node${index}.log`);
      fs.copyFileSync(auditPath(dataDir), copy);
      return copy;
    });
    return { files, marks: [...marks] };
  }

  /** Changes the tip, and returns the files for that. */
  private changePage(name: string, lines: readonly string[] | undefined): Files {
    const others = [...this.tip].filter(([other]) => other !== name);
    this.tip = new Map(lines === undefined ? others : [...others, [name, lines]]);
    if (lines === undefined) return { [toFile(name)]: undefined };

    const firstName = toFirstName(name);
    this.illustrated.add(firstName);
    const paragraphs = [...lines.map((line) => `The key is in the box of ${line}.`), `![](img/${firstName}.png)`];
    const image = createPng(toWidth(firstName));
    return {
      [toFile(name)]: formatGuide(`Page ${firstName}`, paragraphs.join('\n\n')),
      [`docs/img/${firstName}.png`]: image,
      [`docs/copies/${toWidth(firstName)}.png`]: image,
    };
  }

  private merge(files: Files): void {
    this.lastCommit = this.createName('commit');
    const copies = [...this.illustrated].map((name) => `![](copies/${toWidth(name)}.png)`);
    this.shop.merge({ ...files, [toFile('tip')]: formatGuide('The tip', [this.lastCommit, ...copies].join('\n\n')) });
  }

  /** Lists the markers of the images that the page `tip` has. */
  private async listImages({ hub }: MirrorNode): Promise<readonly number[]> {
    const { body } = await sendWithToken(hub, this.token, IMAGE_READ_PATH, { project: 'shop', path: toFile('tip') });
    const { images = [] } = JSON.parse(body) as Partial<ImageReadResponse>;
    return images.map(({ file }) => file?.width).filter((width) => width !== undefined);
  }

  private async listServed({ hub }: MirrorNode): Promise<readonly string[]> {
    const { body } = await sendWithToken(hub, this.token, GUIDE_SEARCH_PATH, GUIDE_QUERY);
    const { guides = [] } = JSON.parse(body) as Partial<GuideSearchResponse>;
    return guides.map((guide) => `${guide.path} ${guide.document.match(/(?:line|commit)\d+/g)?.join() ?? ''}`).sort();
  }
}
