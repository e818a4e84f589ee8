/** Text that is queued during an outage isn't sent if its author has changed it since. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { Outbox } from '../../../../core/client/outbox/outbox';
import { omitSource } from '../../../../core/client/outbox/queued-source';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { ensureHubFolder } from '../../../../core/client/state/hub-folder';
import type { PublishedEntry } from '../../../../core/model/entry/entry';
import { commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { type CliProject, logOf } from '../../../support/projects';
import { createTwoClones, json, output } from '../../../support/two-clones';

interface Row {
  /** Runs before the outage. Returns the command that is queued. By default, that shares an edit of the decision. */
  readonly prepare?: (ada: CliProject, id: string) => string[];
  readonly change: (ada: CliProject, id: string) => unknown;
  readonly isHeld: boolean;
  /** Removes `queued_from`, which the outboxes of older releases lack. */
  readonly lacksSource?: true;
}

const ADR = 'docs/adr/0001-vendor.md';
const remove = (ada: CliProject): void => edit(ada, 'DECISIONS.md', ' Ask walrus.', ' Ask twice.');
const addRule = (): string[] => ['add', 'rule', 'vendor', 'Vendor', '--body', 'Ask walrus.', '--share'];

function writeRecord(ada: CliProject, status: string, text: string): void {
  fs.mkdirSync(path.join(ada.dir, 'docs/adr'), { recursive: true });
  fs.writeFileSync(path.join(ada.dir, ADR), `# 1. Vendor\n\n## Status\n\n${status}\n\n## Decision\n\n${text}\n`);
}

function addRecord(ada: CliProject): string[] {
  writeRecord(ada, 'Accepted', 'Ask walrus.');
  return ['share', '--id', 'ADR-1'];
}

function editOnBranch(ada: CliProject, id: string): string[] {
  git(ada, 'switch', '-qc', 'vendor');
  return editDecision(ada, id);
}

function editDecision(ada: CliProject, id: string): string[] {
  edit(ada, 'DECISIONS.md', 'seconds.', 'seconds. Ask walrus.');
  return ['share', '--id', id];
}

const CHANGES: Readonly<Record<string, Row>> = {
  'an edit that was edited again': { change: remove, isHeld: true },
  'a new entry that was deleted by hand': {
    prepare: () => ['add', 'learning', 'Vendor', '-m', 'Ask walrus.', '--share'],
    change: (ada) => fs.rmSync(ada.file('LEARNINGS.md')),
    isHeld: true,
  },
  'an edit whose file became private': {
    change: (ada) => edit(ada, 'DECISIONS.md', '#', '---\nprivate: true\n---\n#'),
    isHeld: true,
  },
  'a rule that was edited': {
    prepare: addRule,
    change: (ada) => edit(ada, 'rules/vendor.md', 'walrus', 'twice'),
    isHeld: true,
  },
  'an ADR that was edited': {
    prepare: addRecord,
    change: (ada) => writeRecord(ada, 'Accepted', 'Ask twice.'),
    isHeld: true,
  },
  'an ADR whose status now marks it as private': {
    prepare: (ada) => {
      writeRecord(ada, 'Accepted', '');
      fs.writeFileSync(
        path.join(ada.dir, ADR),
        '---\nstatus: accepted\n---\n# 1. Vendor\n\n## Decision\n\nAsk walrus.\n',
      );
      return ['share', '--id', 'ADR-1'];
    },
    change: (ada) => edit(ada, `../${ADR}`, 'accepted', 'confidential'),
    isHeld: true,
  },
  'an edit that was edited again, and then retired': {
    change: (ada, id) => {
      remove(ada);
      return ada.ctx(['retire', id]);
    },
    isHeld: true,
  },
  'an edit that was deleted by hand, and then retired': {
    change: (ada, id) => {
      fs.writeFileSync(ada.file('DECISIONS.md'), '# Decisions\n');
      return ada.ctx(['retire', id]);
    },
    isHeld: true,
  },
  'an edit that was edited again on a new branch': {
    change: (ada) => {
      git(ada, 'switch', '-qc', 'vendor');
      remove(ada);
      commit(ada);
    },
    isHeld: true,
  },
  'an edit that was edited again on a branch that was then left': {
    prepare: editOnBranch,
    change: (ada) => {
      remove(ada);
      commit(ada);
      git(ada, 'switch', '-q', 'main');
    },
    isHeld: true,
  },
  'an edit that got formatting, a comment and another status': {
    change: (ada) => {
      edit(ada, 'DECISIONS.md', ' Ask walrus.', '\nAsk walrus. <!-- Really? -->');
      edit(ada, 'DECISIONS.md', 'Accepted', 'Proposed');
    },
    isHeld: false,
  },
  'an ADR that got a comment and another status': {
    prepare: addRecord,
    change: (ada) => writeRecord(ada, 'Deprecated', 'Ask walrus.\n\n<!-- Really? -->'),
    isHeld: false,
  },
  'a retirement of an entry that was then edited': {
    prepare: (_, id) => ['retire', id, 'Ask walrus'],
    change: (ada) => edit(ada, 'DECISIONS.md', 'thirty', 'ninety'),
    isHeld: false,
  },
  'an edit on a branch that was left': {
    prepare: editOnBranch,
    change: (ada) => {
      commit(ada);
      git(ada, 'switch', '-q', 'main');
    },
    isHeld: false,
  },
  'a stashed edit': { change: (ada) => git(ada, 'stash', '-q'), isHeld: false },
};

const SOURCELESS_CHANGES = [
  'an edit that was edited again',
  'a new entry that was deleted by hand',
  'a rule that was edited',
  'an ADR that was edited',
  'an ADR that got a comment and another status',
  'a retirement of an entry that was then edited',
  'an edit on a branch that was left',
];
const ROWS: Record<string, Row> = {
  ...CHANGES,
  'an unchanged rule without a source': { prepare: addRule, change: () => undefined, isHeld: false, lacksSource: true },
  'an entry with a comment, without a source': {
    change: (ada) => requeue(ada, (version) => ({ ...version, content: `${version.content} <!-- Really? -->` })),
    isHeld: true,
    lacksSource: true,
  },
};
for (const [name, row] of Object.entries(CHANGES)) {
  if (SOURCELESS_CHANGES.includes(name)) ROWS[`${name}, without a source`] = { ...row, lacksSource: true };
}

async function requeue(ada: CliProject, change: (version: PublishedEntry) => PublishedEntry): Promise<void> {
  const outbox = new Outbox(ensureHubFolder(projectPaths(ada.dir), ada.env));
  const versions = await outbox.listPending();
  assert.notEqual(versions.length, 0);
  await outbox.unqueue(versions, versions.map(change));
}

describe('a version that was queued during an outage (needs Git)', () => {
  let hub: HubProcess;
  const clones = new Map<Row, { readonly ada: CliProject; readonly id: string; readonly origin: string }>();

  before(async function () {
    if (!hasGit) this.skip();
    this.timeout(120_000);
    hub = await startHub();
    for (const row of Object.values(ROWS)) {
      const origin = `shop${clones.size}`;
      clones.set(row, { ...(await createTwoClones(hub, origin)), origin });
    }
    await hub.stop();
    for (const [{ change, prepare, lacksSource }, { ada, id }] of clones) {
      const args = (prepare ?? editDecision)(ada, id);
      const { stdout, stderr } = await ada.ctx(args);
      assert.match(stdout + stderr, /queued|pending|when the hub is reachable/i);
      if (lacksSource) await requeue(ada, omitSource);
      await change(ada, id);
    }
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  for (const [name, row] of Object.entries(ROWS))
    it(`is ${row.isHeld ? 'held' : 'sent'} if it is ${name}`, async () => {
      const { ada, id, origin } = clones.get(row) ?? assert.fail('expected a clone');
      const readLog = (): string => JSON.stringify(logOf(hub).filter((line) => line.origin === origin));
      const listRejected = async (): Promise<{ reason: string }[]> =>
        (await json<{ rejected: { reason: string }[] }>(ada, 'status')).rejected;

      await output(ada, 'search', 'vendor');
      await output(ada, 'sync');
      assert.equal(readLog().includes('walrus'), !row.isHeld);
      assert.doesNotMatch(readLog(), /queued_from/);
      const rejections = await listRejected();
      assert.equal(rejections.length, row.isHeld ? 1 : 0);
      if (row.isHeld) assert.match(rejections[0]?.reason ?? '', /Share it again/);
      if (row.change !== remove) return;

      await output(ada, 'share', '--id', id);
      await output(ada, 'sync');
      assert.match(readLog(), /Ask twice/);
      assert.deepEqual(await listRejected(), []);
    });

  it('takes the retirement of what it replaces with it, until it is shared again', async () => {
    const { ada, id } = await createTwoClones(hub, 'bank');
    writeRecord(ada, 'Accepted', 'Ask once.');
    await output(ada, 'share', '--id', 'ADR-1');
    const countRetirements = (): number =>
      logOf(hub).filter(({ origin, content }) => origin === 'bank' && /superseded/i.test(content)).length;

    await hub.stop();
    const replace = async (reference: string, ...flags: string[]): Promise<{ id: string; file: string }> => {
      const args = ['add', 'decision', `After ${reference}`, '-m', 'Ask walrus.', '--replaces', reference, ...flags];
      return JSON.parse((await ada.ctx([...args, '--share', '--json'])).stdout) as { id: string; file: string };
    };
    const replacements = [await replace(id, '--no-adr'), await replace('ADR-1')];
    for (const { file } of replacements) {
      const fullPath = path.resolve(ada.dir, file);
      fs.writeFileSync(fullPath, fs.readFileSync(fullPath, 'utf8').replaceAll('walrus', 'twice'));
    }
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });

    await output(ada, 'sync');
    assert.equal(countRetirements(), 0);
    assert.match(await output(ada, 'status'), /Its replacement wasn't sent/);

    for (const replacement of replacements) await output(ada, 'share', '--id', replacement.id);
    await output(ada, 'sync');
    assert.equal(countRetirements(), 2);
    assert.deepEqual((await json<{ rejected: unknown[] }>(ada, 'status')).rejected, []);
  });

  it("is sent without a source if it only retires a teammate's entry", async () => {
    const { bob, id } = await createTwoClones(hub, 'dock');
    await output(bob, 'sync');
    await hub.stop();
    await bob.ctx(['retire', id, 'Ask walrus']);
    await requeue(bob, omitSource);
    fs.writeFileSync(bob.file('DECISIONS.md'), '# Decisions\n');
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
    await output(bob, 'sync');
    assert.ok(logOf(hub).some(({ origin, content }) => origin === 'dock' && content.includes('walrus')));
  });

  for (const cause of ['the hub rejects its replacement', 'the edit that replaces it is held'])
    it(`holds a retirement if ${cause}`, async () => {
      const isEdit = cause.includes('edit');
      const origin = isEdit ? 'mill' : 'farm';
      const { ada, id } = await createTwoClones(hub, origin);
      const addition = ['add', 'decision', 'Retry', '-m', 'Ask once.', '--share'];
      const existing = isEdit ? await json<{ id: string }>(ada, ...addition) : undefined;
      const isRetired = (): boolean =>
        logOf(hub).some((line) => line.origin === origin && /superseded/i.test(line.content));

      await hub.stop();
      if (existing === undefined) {
        await ada.ctx([...addition, '--replaces', id]);
        await requeue(ada, (version) => (version.supersedes === undefined ? { ...version, origin: 'other' } : version));
      } else {
        edit(ada, 'DECISIONS.md', 'Ask once.', `Ask walrus.\n\n**Replaces**: Payment timeout (${id})`);
        await ada.ctx(['share', '--id', existing.id]);
        edit(ada, 'DECISIONS.md', 'walrus', 'twice');
      }
      hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });

      await ada.ctx(['sync']);
      assert.equal(isRetired(), false);
      const [, replacementId = ''] = /Share both with "ctx share --id (\S+)"/.exec(await output(ada, 'status')) ?? [];
      await output(ada, 'share', '--id', replacementId);
      await output(ada, 'sync');
      assert.equal(isRetired(), true);
      assert.deepEqual((await json<{ rejected: unknown[] }>(ada, 'status')).rejected, []);
    });
});
