/** The stored read mark: upgrades, restored hubs, subscriptions and unusable files. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { DAY_MS } from '../../../../../core/base/units';
import { findProjectCache } from '../../../../../core/client/cache/project-cache';
import { getReadMarksPath, updateReadMark } from '../../../../../core/client/cache/read-marks';
import { Catalog } from '../../../../../core/client/catalog/catalog';
import { markAsRead, markManyAsRead, markReadUpTo, loadUserFeed } from '../../../../../core/client/catalog/user-feed';
import { type ProjectPaths, projectPaths } from '../../../../../core/client/project/project-directory';
import { type Connection, requireConnection, writeConnection } from '../../../../../core/client/state/connection-file';
import { MAX_READ_KEYS } from '../../../../../core/model/entry/read-mark';
import { mirrorEntries } from '../../../../support/mirror';
import { removeTempDirs } from '../../../../support/processes';
import { newProject } from '../../../../support/projects';

describe('the stored read mark', () => {
  let paths: ProjectPaths;
  let env: NodeJS.ProcessEnv;

  const receive = (sequences: readonly number[], daysAgo: number, prefix = 'entry'): Promise<void> => {
    const timestamp = new Date(Date.now() - daysAgo * DAY_MS).toISOString();
    const fields = { type: 'decision', content: 'Title', origin: 'web', client: 'bob@desk', timestamp } as const;
    return mirrorEntries(
      paths.root,
      env,
      sequences.map((sequence) => ({ ...fields, id: `${prefix}-${sequence}`, sequence })),
    );
  };
  const listUnread = async (): Promise<number[] | undefined> =>
    (await loadUserFeed(new Catalog({ paths, project: 'shop', env }), { limit: 1_000 }))?.entries.map(
      ({ sequence }) => sequence,
    );
  const getFile = async (): Promise<string> => getReadMarksPath(env, (await requireConnection(paths, env)).hub_id);

  beforeEach(async () => {
    const project = await newProject('shop');
    paths = projectPaths(project.dir);
    env = project.env;
    await receive([1, 2], 400);
  });
  after(removeTempDirs);

  it('keeps entries unread however long ago they arrived, and however many there are', async () => {
    assert.deepEqual(await listUnread(), []);
    const sequences = Array.from({ length: 250 }, (_, index) => index + 3);
    await receive(sequences, 300);
    assert.deepEqual(await listUnread(), sequences.toReversed());
  });

  it('marks more entries than it has keys for, unless that would make any unread again', async function () {
    this.timeout(120_000);
    await listUnread();
    await receive(
      Array.from({ length: MAX_READ_KEYS + 4 }, (_, index) => index + 3),
      0,
    );
    const catalog = new Catalog({ paths, project: 'shop', env });
    const { entries } = await catalog.scanFeed({ afterSequence: 2, limit: Infinity });
    const markAllBut = (...sequences: number[]): Promise<void> =>
      markManyAsRead(
        catalog,
        entries.filter(({ sequence }) => !sequences.includes(sequence)),
      );
    const stored = fs.readFileSync(await getFile(), 'utf8');
    await assert.rejects(markAllBut(3), { code: 'too_large' });
    assert.equal(fs.readFileSync(await getFile(), 'utf8'), stored);
    await markAllBut(20, 9_000);
    assert.deepEqual(await listUnread(), [9_000, 20]);
    assert.match(fs.readFileSync(await getFile(), 'utf8'), /^{"format":1,.*"upTo":19,/);
  });

  it("keeps another project's task that mentions the user when it is compacted", async () => {
    await listUnread();
    const task = { type: 'task', origin: 'web', client: 'bob@desk', timestamp: new Date().toISOString() } as const;
    await mirrorEntries(paths.root, env, [
      { ...task, id: 'plain', sequence: 3, content: 'Renew the domain' },
      { ...task, id: 'asking', sequence: 4, content: 'Can @ada renew the certificate?' },
    ]);
    await receive([5], 0);
    const beyond = Array.from({ length: MAX_READ_KEYS / 2 }, (_, index) => `web/gone-${index}`);
    await updateReadMark(paths, env, (mark) => ({ ...mark, beyond }));
    const catalog = new Catalog({ paths, project: 'shop', env });
    await markManyAsRead(catalog, (await catalog.scanFeed({ afterSequence: 4, limit: 1 })).entries);
    assert.deepEqual(await listUnread(), [4]);

    const { mentioned = [], hasMention } = (await loadUserFeed(catalog, { limit: 0 })) ?? {};
    assert.deepEqual(
      mentioned.map(({ entry }) => [entry.sequence, hasMention?.(entry)]),
      [[4, true]],
    );
  });

  it("takes over the editor's first mark instead of an estimate, and merges later ones", async () => {
    await receive([3, 4], 10);
    assert.deepEqual(await listUnread(), []);
    await updateReadMark(paths, env, (mark) => mark, { upTo: 1, beyond: ['web/entry-3'] });
    assert.deepEqual(await listUnread(), [4, 2]);
    await updateReadMark(paths, env, (mark) => mark, { upTo: 0, beyond: ['web/entry-4'] });
    assert.deepEqual(await listUnread(), [2]);
  });

  it('notices that a restored hub has reused sequence numbers', async () => {
    await receive([3, 4], 5);
    await markReadUpTo(paths, env, 4);
    await (await findProjectCache(paths, env, (message) => assert.fail(message)))?.entries.remove();
    await receive([1, 2], 400);
    await receive([3, 4, 5], 1, 'after-restore');
    assert.deepEqual(await listUnread(), [5, 4, 3]);
    await markReadUpTo(paths, env, 5);
    assert.deepEqual(await listUnread(), []);
  });

  it("isn't moved by a project that receives only some entries", async () => {
    assert.deepEqual(await listUnread(), []);
    await receive([3], 2);
    const connection = await requireConnection(paths, env);
    await writeConnection(paths, env, { ...connection, types: ['task'] });
    await markReadUpTo(paths, env, 3);
    await writeConnection(paths, env, connection);
    assert.deepEqual(await listUnread(), [3]);
  });

  describe('with projects that subscribe differently', () => {
    const start = Date.now() - DAY_MS;
    const NEW_ENTRIES = (
      [
        ['decision', 'web'],
        ['learning', 'web'],
        ['decision', 'api'],
        ['learning', 'shop'],
      ] as const
    ).map(([type, origin], index) => {
      const timestamp = new Date(start + index).toISOString();
      return {
        type,
        origin,
        id: `new-${index + 3}`,
        sequence: index + 3,
        content: 'Title',
        client: 'bob@desk',
        timestamp,
      };
    });

    /** Runs `act` in another project of the same name and user, which has these limits. */
    async function inView<T>(limits: Partial<Connection>, act: () => Promise<T>): Promise<T> {
      const ownPaths = paths;
      const connection = await requireConnection(paths, env);
      paths = projectPaths((await newProject('shop')).dir);
      await writeConnection(paths, env, { ...connection, ...limits });
      await mirrorEntries(paths.root, env, NEW_ENTRIES);
      return act().finally(() => (paths = ownPaths));
    }

    beforeEach(async () => {
      await listUnread();
      await mirrorEntries(paths.root, env, NEW_ENTRIES);
    });

    const cases: readonly (readonly [Partial<Connection>, stayUnread: number[]])[] = [
      [{ types: ['decision'] }, [6, 4]],
      [{ origins: ['web'] }, [5]],
      [{ access: { types: ['learning'] }, types: ['decision', 'learning'] }, [5, 3]],
      [{ access: { origins: ['api'] }, types: ['decision'] }, [6, 4, 3]],
      [{ access: { pending: true } }, [6, 5, 4, 3]],
    ];
    for (const [limits, stayUnread] of cases) {
      it(`counts as read what a project with ${JSON.stringify(limits)} has read, and nothing else`, async () => {
        await inView(limits, () => markReadUpTo(paths, env, 6));
        assert.deepEqual(await listUnread(), stayUnread);
        assert.match(fs.readFileSync(await getFile(), 'utf8'), /^{"format":1,(?!.*otherViews)/);
      });
    }

    it('passes on single entries, and what a project without limits has read', async () => {
      await inView({ types: ['decision'] }, () =>
        markAsRead(paths, env, [{ origin: 'api', id: 'new-5', sequence: 5 }]),
      );
      assert.deepEqual(await listUnread(), [6, 4, 3]);
      await markReadUpTo(paths, env, 6);
      assert.deepEqual(await inView({ types: ['decision'] }, listUnread), []);
    });

    it("doesn't count the position at which a new subscription starts as read", async () => {
      await inView({ types: ['decision'] }, () => markReadUpTo(paths, env, 6));
      await inView({ types: ['learning'] }, listUnread);
      assert.deepEqual(await listUnread(), [6, 4]);
    });

    it("doesn't apply another project's position to the new entries of a restored hub", async () => {
      await inView({ types: ['decision'] }, () => markReadUpTo(paths, env, 6));
      await (await findProjectCache(paths, env, (message) => assert.fail(message)))?.entries.remove();
      await receive([1, 2], 401);
      await receive([3, 4], 0, 'after-restore');
      assert.deepEqual(await listUnread(), [4, 3]);
    });
  });

  it('loses no change when several are made at once', async () => {
    assert.deepEqual(await listUnread(), []);
    await receive([3, 4, 5, 6], 2);
    await Promise.all(
      [3, 4, 6].map((sequence) => markAsRead(paths, env, [{ origin: 'web', id: `entry-${sequence}`, sequence }])),
    );
    assert.deepEqual(await listUnread(), [5]);
  });

  it('replaces a corrupt file, but leaves the file of a newer version alone', async () => {
    await receive([3], 0);
    assert.deepEqual(await listUnread(), [3]);
    for (const [text, expected] of [
      ['{"format":2}', [3]],
      ['{"marks":{" ":null}}', []],
      ['{"for', []],
    ] as const) {
      fs.writeFileSync(await getFile(), text);
      await markReadUpTo(paths, env, 3);
      assert.deepEqual(await listUnread(), expected, text);
    }
  });
});
