/** A real cluster that grows from one node, and mirrors a repository whose guides share lines. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { GUIDE_SEARCH_PATH, type GuideSearchResponse } from '../../../core/model/protocol/guide-search';
import { secretFileIn, startNode } from '../../support/cluster-processes';
import { sendWithToken } from '../../support/guide-permissions';
import { registerClient, startHub } from '../../support/hub-process';
import { GUIDE_QUERY, MirrorNode } from '../../support/mirror-nodes';
import { freePort } from '../../support/ports';
import { tempDir, until } from '../../support/processes';
import { formatGuide } from '../../support/served-guides';
import { newUpstream } from '../../support/upstream';
import type { Random } from '../simulation/random';
import { GuideModel, type Pages } from './guide-model';

/** Another build's `ctx.js`, to see the simulation fail. */
export const PROGRAM = process.env['CTX_MIRROR_PROGRAM'];
const WAIT_MS = 60_000;

export const toFile = (name: string): string => `docs/${name}.md`;
const createDataDir = (): string => path.join(tempDir('ctx-node'), 'data');

export class GuideWorld {
  readonly steps: string[] = [];
  readonly model = new GuideModel();
  readonly nodes: MirrorNode[] = [];
  tip: Pages = new Map();
  backup: { readonly dir: string; readonly model: GuideModel } | undefined;
  private readonly shop = newUpstream('shop');
  private readonly secretFile = secretFileIn(tempDir('ctx-secret'));
  private readonly addresses: string[] = [];
  private token = '';
  private counter = 0;
  /** A page names the last commit, so that a node that lags never looks right. */
  private lastCommit = '';

  constructor(readonly random: Random) {}

  async setUp(): Promise<void> {
    const node = await this.addNode();
    this.token = (await registerClient(node.hub, 'reader')).token;
    this.commit(this.createName('page'), []);
    await this.run(node, 'mirror', this.shop.dir, '--guides', '--yes');
    await this.check();
  }

  createName(prefix: 'page' | 'line' | 'commit'): string {
    return `${prefix}${++this.counter}`;
  }

  pickNode(): MirrorNode {
    return this.random.oneOf(this.nodes.filter(({ isRunning }) => isRunning)) ?? assert.fail();
  }

  /** @param lines undefined deletes the page */
  commit(name: string, lines: readonly string[] | undefined): void {
    const others = [...this.tip].filter(([other]) => other !== name);
    this.tip = new Map(lines === undefined ? others : [...others, [name, lines]]);
    this.lastCommit = this.createName('commit');
    const text = lines?.map((line) => `The key is in the box of ${line}.`).join('\n\n');
    this.shop.merge({
      [toFile(name)]: text === undefined ? undefined : formatGuide(`Page ${name}`, text),
      [toFile('tip')]: formatGuide('The tip', this.lastCommit),
    });
    this.steps.push(`${name} ${lines === undefined ? 'is deleted' : `has [${lines.join()}]`}`);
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
    const expected = [...pages].map(([name, lines]) => `${toFile(name)} ${lines.join()}`).sort();
    for (const node of nodes.filter(({ isRunning }) => isRunning)) {
      let served: readonly string[] = [];
      const isRight = async (): Promise<boolean> => {
        served = await this.listServed(node);
        return served.join() === expected.join();
      };
      await until('the node serves what the model does', isRight, WAIT_MS).catch(() =>
        assert.deepEqual(served, expected, `node ${this.nodes.indexOf(node)} serves ${served.join('; ')}`),
      );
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

  /** Restores the backup as a hub of its own, which then follows the branch from the backup's state. */
  async checkRestore({ dir, model }: NonNullable<GuideWorld['backup']>): Promise<void> {
    const node = new MirrorNode(createDataDir(), ({ dataDir }, program) =>
      startHub({ dataDir, ...(program && { program }) }),
    );
    await this.run(node, 'restore', dir, '--yes');
    await node.restart(PROGRAM);
    try {
      await this.run(node, 'mirror', '--resume', '--yes');
      await this.check(new GuideModel(model), [node]);
    } finally {
      await node.kill();
    }
  }

  deleteIndex(node: MirrorNode): void {
    this.steps.push(`node ${this.nodes.indexOf(node)} loses its index`);
    fs.rmSync(path.join(node.dataDir, 'guides'), { recursive: true });
  }

  private async listServed({ hub }: MirrorNode): Promise<readonly string[]> {
    const { body } = await sendWithToken(hub, this.token, GUIDE_SEARCH_PATH, GUIDE_QUERY);
    const { guides = [] } = JSON.parse(body) as Partial<GuideSearchResponse>;
    return guides.map((guide) => `${guide.path} ${guide.document.match(/(?:line|commit)\d+/g)?.join() ?? ''}`).sort();
  }
}
