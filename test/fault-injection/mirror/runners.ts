/**
 * Three nodes' mirror services in this process, with real Git and one real state machine. Each node reaches that through
 * a link that can hold its writes back, after the node has checked that it still runs the mirror.
 */

import fs from 'node:fs';
import path from 'node:path';
import pino from 'pino';
import { HubError } from '../../../core/base/errors';
import { openFileEngine } from '../../../hub/engine/file-engine';
import { HiddenEntries } from '../../../hub/engine/hidden-entries';
import type { LogEngine } from '../../../hub/engine/log-engine';
import { ProjectLines } from '../../../hub/engine/project-lines';
import { GuideStore } from '../../../hub/guides/guide-store';
import { MirrorService } from '../../../hub/mirror/mirror-service';
import { Organizations } from '../../../hub/mirror/organization/organizations';
import type { PassContext } from '../../../hub/mirror/pass-context';
import { SharedState } from '../../../hub/mirror/sharing/shared-state';
import { MirrorAdmin } from '../../../hub/server/access/mirror-admin';
import type { Command } from '../../../hub/state/commands';
import { shareLists } from '../../../hub/upgrade/share-lists';
import { CTX, tempDir } from '../../support/processes';

const NODE_IDS = ['one', 'two', 'three'];

/** A stalled node waits for its write. One that is cut off gives up on it, although it may still arrive. */
type Link = 'up' | 'stalled' | 'cut off';

export class Runner {
  service!: MirrorService;
  link: Link = 'up';
  /** The writes that a link holds back. */
  heldKind: Command['kind'] = 'publish';
  private store!: GuideStore;
  private readonly dataDir = tempDir('ctx-runner');
  private heldWrites: { readonly deliver: () => Promise<unknown>; readonly drop: () => void }[] = [];
  private listeners: (() => void)[] = [];
  private unsubscribers: (() => void)[] = [];
  private work: Promise<unknown> | undefined;
  private onHeld = (): void => undefined;

  constructor(
    readonly id: string,
    private readonly engine: LogEngine,
  ) {
    engine.onClients(() => {
      for (const listener of this.listeners) listener();
    });
  }

  async start(): Promise<void> {
    const { engine: shared } = this;
    const engine: LogEngine = {
      ...shared,
      nodeId: this.id,
      listRunningNodes: () =>
        NODE_IDS.map((id) => ({
          id,
          address: id,
          isLive: true,
        })),
      propose: (command) => this.propose(command),
      onClients: (listener) => void this.listeners.push(listener),
      onCommit: (listener) => {
        this.unsubscribers.push(shared.onCommit(listener));
        return () => undefined;
      },
    };
    const audit = { note: () => undefined };
    const hub = {
      engine,
      audit,
      withheldRecorder: { recordHolds: () => undefined },
      hiddenEntries: await HiddenEntries.follow(engine),
      lines: new ProjectLines(engine),
      listGuideHolds: (project: string) => this.service.context.guides.listHolds(project),
      mirrorAdmin: new MirrorAdmin({ engine, audit } as never, () => false),
      getSalt: () => 'salt',
    } as unknown as PassContext['hub'];
    this.store = new GuideStore(this.dataDir, engine.clients, () => undefined);
    const state = new SharedState(engine, this.dataDir, shareLists);
    const organizations = new Organizations(state, () => this.service.listPublishing());
    this.service = new MirrorService(hub, organizations, this.store, state, pino({ enabled: false }));
    await this.service.prepare();
    await this.service.load();
  }

  get heldCount(): number {
    return this.heldWrites.length;
  }

  /** Returns when the work is done, or has stalled. A stalled node takes no more. */
  async perform(work: () => Promise<unknown>): Promise<void> {
    if (this.work !== undefined) return;
    const held = new Promise<void>((resolve) => (this.onHeld = resolve));
    this.work = work().finally(() => (this.work = undefined));
    await (this.link === 'stalled' && this.heldCount > 0 ? undefined : Promise.race([this.work, held]));
  }

  /** Delivers the writes that were held back, and lets the node finish its work. */
  async deliver(): Promise<void> {
    this.link = 'up';
    for (const { deliver } of this.heldWrites.splice(0)) await deliver();
    await this.work;
  }

  async stop(): Promise<void> {
    this.link = 'up';
    const closing = this.service.close();
    for (const { drop } of this.heldWrites.splice(0)) drop();
    await Promise.all([closing, this.work?.catch(() => undefined)]);
    await this.store.close();
    this.listeners = [];
    for (const unsubscribe of this.unsubscribers.splice(0)) unsubscribe();
  }

  private propose(command: Command): ReturnType<LogEngine['propose']> {
    if (this.link === 'up' || command.kind !== this.heldKind) return this.engine.propose(command);
    return new Promise((resolve, reject) => {
      const drop = (): void => reject(new HubError('no_leader', 'The write timed out.', { outcome: 'unknown' }));
      this.heldWrites.push({ deliver: () => this.engine.propose(command).then(resolve, reject), drop });
      if (this.link === 'cut off') drop();
      else this.onHeld();
    });
  }
}

export async function startRunners() {
  // The service looks for its child process and its worker beside the running bundle.
  // The hub's code is in this test's bundle, or in the one that all tests of a run share.
  for (const folder of [__dirname, path.resolve('dist-test')]) {
    for (const name of ['mirror.js', 'page-index.js']) {
      // Another test's process may be using the link.
      const link = path.join(folder, `${name}.${process.pid}`);
      fs.symlinkSync(path.join(path.dirname(CTX), name), link);
      fs.renameSync(link, path.join(folder, name));
    }
  }
  const folder = path.join(tempDir('ctx-log'), 'data');
  const engine = await openFileEngine({ folder, warn: () => undefined });
  const runners = NODE_IDS.map((id) => new Runner(id, engine)) as [Runner, Runner, Runner];
  for (const runner of runners) await runner.start();
  return { folder, engine, runners };
}
