/** A node moves its own lists to the shared items once, and a crash at any point changes nothing about the result. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { mock } from 'node:test';
import { nodeDisk } from '../../../../hub/data-dir/disk';
import { GUIDE_HOLDS } from '../../../../hub/data-dir/guide-holds';
import { MIRROR_LIST } from '../../../../hub/data-dir/mirror-list';
import { ORGANIZATION_LIST } from '../../../../hub/data-dir/organization-list';
import { openFileEngine } from '../../../../hub/engine/file-engine';
import type { LogEngine } from '../../../../hub/engine/log-engine';
import { SharedList } from '../../../../hub/mirror/sharing/shared-list';
import { SharedState } from '../../../../hub/mirror/sharing/shared-state';
import { getHoldKey } from '../../../../hub/state/guide-holds';
import { shareLists } from '../../../../hub/upgrade/share-lists';
import { removeTempDirs, tempDir } from '../../../support/processes';

const PUBLISHER = '1'.repeat(16);
const AT = '2027-01-01T00:00:00.000Z';
const ORGANIZATION = {
  url: 'https://example.org/acme',
  host: 'gitea',
  serverUrl: 'https://example.org',
  include: [],
  exclude: [],
  includesPrivate: false,
  mirroredIds: [],
  paused: false,
  runner: 'one',
};
const hide = (file: string) => ({ project: 'shop', path: file, cause: 'hidden' }) as const;

describe("a node's own lists", () => {
  const engines: LogEngine[] = [];
  afterEach(async () => {
    mock.restoreAll();
    for (const engine of engines.splice(0)) await engine.close();
  });
  after(removeTempDirs);

  /** Creates a node that has shared a mirror, an organization and two holds, and has saved a copy of those items. */
  async function createNode() {
    const log = await openFileEngine({ folder: path.join(tempDir('ctx-log'), 'data'), warn: () => undefined });
    engines.push(log);
    const dataDir = tempDir('ctx-node');
    const write = (name: string, fields: object): void =>
      fs.writeFileSync(path.join(dataDir, `${name}.json`), JSON.stringify({ format: 1, ...fields }));

    await log.propose({ kind: 'mirror', id: PUBLISHER, project: 'shop', source: { branch: 'main' }, at: AT });
    const settings = { project: 'shop', url: 'https://example.org/shop.git', branch: 'main', folder: '', records: [] };
    const mirror = { ...settings, guides: true, publisher: PUBLISHER, allowed: [], paused: false, runner: 'one' };
    const values = [
      ['mode', 'shared'],
      ['mirror shop', mirror],
      [`organization ${ORGANIZATION.url}`, ORGANIZATION],
      ...[hide('kept.md'), hide('lifted.md')].map((hold) => [`hold ${getHoldKey(hold)}`, hold] as const),
    ] as const;
    const items = values.map(([key, value]) => ({ key, revision: 1, by: 'one', value }));
    for (const item of items) await log.propose({ kind: 'share', item, base: 0 });
    write('shared-items', { hub: log.hubId, items });

    const engine = { ...log, nodeId: 'one' };
    const start = async () => {
      const state = new SharedState(engine, dataDir, shareLists);
      await state.load();
      const [shared] = new SharedList(MIRROR_LIST, state).list();
      return {
        mirror: shared && { guides: shared.guides, guideCommit: shared.guideCommit, paused: shared.paused },
        organizations: new SharedList(ORGANIZATION_LIST, state).list().length,
        hidden: new SharedList(GUIDE_HOLDS, state).list().map((hold) => hold.path),
        files: fs.readdirSync(dataDir).filter((name) => name.endsWith('.json')),
      };
    };
    return { engine, write, start, mirror: { ...mirror, position: log.head() } };
  }
  type Node = Awaited<ReturnType<typeof createNode>>;

  function writeCopies({ write, mirror }: Node, fields = {}): void {
    write('mirrors', { copy: true, mirrors: [{ ...mirror, guideCommit: 'a'.repeat(40), ...fields }] });
    write('organizations', { copy: true, organizations: [ORGANIZATION] });
    write('guide-holds', { copy: true, 'guide-holds': [hide('kept.md'), hide('lifted.md')] });
  }

  /** The node has turned the guides off, hidden one, unhidden another, and removed its only organization. */
  function writeChanges({ write, mirror }: Node): void {
    write('mirrors', { mirrors: [{ ...mirror, guides: false }] });
    write('guide-holds', { 'guide-holds': [hide('kept.md'), hide('new.md')] });
  }

  const files = ['shared-items.json'];
  for (const [name, writeFiles, expected] of [
    [
      'copies',
      writeCopies,
      {
        mirror: { guides: true, guideCommit: 'a'.repeat(40), paused: false },
        organizations: 1,
        hidden: ['kept.md', 'lifted.md'],
        files,
      },
    ],
    [
      'changes',
      writeChanges,
      {
        mirror: { guides: false, guideCommit: undefined, paused: false },
        organizations: 0,
        hidden: ['kept.md', 'new.md'],
        files,
      },
    ],
  ] as const) {
    it(`that are ${name} end up shared, wherever a crash interrupts that`, async () => {
      let crashCount = 0;
      for (let hasCrashed = true; hasCrashed; crashCount++) {
        const node = await createNode();
        writeFiles(node);
        let stepsLeft = crashCount;
        const crashable =
          (step: (...args: never[]) => unknown) =>
          async (...args: never[]) => {
            if (stepsLeft-- <= 0) throw new Error('crash');
            return await step(...args);
          };
        const disk = { ...nodeDisk };
        // The log's own files stand for another machine's disk.
        const inNode =
          (step: (...args: never[]) => unknown) =>
          (...args: never[]) =>
            (String(args[0]).includes('ctx-node') ? crashable(step) : step)(...args);
        mock.method(nodeDisk, 'rename', inNode(disk.rename));
        mock.method(nodeDisk, 'remove', inNode(disk.remove));
        mock.method(node.engine, 'propose', crashable(node.engine.propose));
        hasCrashed = await node.start().then(
          () => false,
          () => true,
        );
        mock.restoreAll();

        assert.deepEqual(await node.start(), expected, `after ${crashCount} steps`);
        assert.deepEqual(await node.start(), expected);
      }
      assert.ok(crashCount > 7, `only ${crashCount} steps`);
    });
  }

  it("take an organization's consent to guides away if none of its mirrors has it", async () => {
    for (const guides of [undefined, true]) {
      const { engine, write, start, mirror } = await createNode();
      const member = { organization: ORGANIZATION.url, id: 1 };
      write('mirrors', { mirrors: [{ ...mirror, member, guides }] });
      write('organizations', { organizations: [{ ...ORGANIZATION, guides: true }] });
      await start();
      const state = new SharedState(engine, tempDir('ctx-other'), shareLists);
      const consents = new SharedList(ORGANIZATION_LIST, state).list().map((organization) => organization.guides);
      assert.deepEqual(consents, [guides]);
    }
  });

  it('pause a mirror whose last pass the log has lost', async () => {
    const node = await createNode();
    writeCopies(node, { position: { ...node.engine.head(), sequence: 5 } });
    assert.equal((await node.start()).mirror?.paused, true);
  });

  it('stay as they are, and unused, while the node has no leader', async () => {
    const node = await createNode();
    writeChanges(node);
    const status = { ...node.engine.status(), mayBeBehind: true };
    mock.method(node.engine, 'status', () => status);
    await assert.rejects(node.start(), { code: 'no_leader' });
    mock.restoreAll();
    assert.deepEqual((await node.start()).hidden, ['kept.md', 'new.md']);
  });
});
