/**
 * Editing a shared entry creates a new version that supersedes the old one. Readers see the newest version, and the log
 * keeps every version. These tests also cover two users who work in the same repository.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { StoredEntry } from '../../../../core/model/entry/entry';
import { logEntries } from '../../../support/hub-log';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { removeTempDirs, tempDir } from '../../../support/processes';
import {
  connect,
  DECISION_FIELDS,
  mirroredIds,
  newProject,
  projectAt,
  succeeded,
  type CliProject,
} from '../../../support/projects';

interface Listed {
  readonly id: string;
  readonly title: string;
  readonly content: string;
  readonly superseded_by?: string;
}

describe('changed entries', () => {
  let hub: HubProcess;
  let ada: CliProject;
  let reader: CliProject;

  beforeEach(async () => {
    hub = await startHub();
    ada = await newProject('alpha');
    await connect(ada, hub, ['--client', 'ada@laptop']);
    reader = await newProject('reader');
    await connect(reader, hub);
  });
  afterEach(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  const edit = (project: CliProject, from: string, to: string, file = 'DECISIONS.md'): void => {
    const text = project.read(file);
    assert.ok(text.includes(from));
    fs.writeFileSync(project.file(file), text.replaceAll(from, to));
  };
  const publish = (project: CliProject, id: string, ...more: string[]): ReturnType<CliProject['ctx']> =>
    project.ctx(['connection', 'publish', '--id', id, ...more]);
  const chain = (): (readonly [string, string | undefined])[] =>
    logEntries(hub.dataDir).map((entry: StoredEntry) => [entry.content.split('\n')[0] ?? '', entry.supersedes]);
  const listed = async (...more: string[]): Promise<readonly Listed[]> => {
    succeeded(await reader.ctx(['connection', 'sync']));
    const { stdout } = succeeded(await reader.ctx(['list', '--hub', '--json', ...more]));
    return (JSON.parse(stdout) as { entries: Listed[] }).entries;
  };
  /** Copies the repository to another machine, without the files that Git ignores. */
  async function colleague(): Promise<CliProject> {
    const dir = path.join(tempDir('ctx-clone'), 'alpha');
    fs.mkdirSync(path.join(dir, '.context'), { recursive: true });
    for (const name of fs.readdirSync(ada.file(''))) {
      if (name.endsWith('.md')) fs.copyFileSync(ada.file(name), path.join(dir, '.context', name));
    }
    const bob = projectAt(dir);
    await connect(bob, hub, ['--client', 'bob@desk', '--project', 'alpha']);
    return bob;
  }

  it('creates one version per edit and none for a repeated share, and shows readers the newest', async () => {
    const id = 'first-id';
    succeeded(await ada.ctx(['add', 'decision', 'First words', ...DECISION_FIELDS, '--id', id, '--share']));
    edit(ada, 'First words', 'Second words');
    assert.match(succeeded(await publish(ada, id)).stdout, /Shared as #1/);
    assert.match(succeeded(await publish(ada, id)).stdout, /Shared as #1/);
    edit(ada, 'Second words', 'Third words');
    assert.match(succeeded(await publish(ada, id)).stdout, /Shared as #1/);
    edit(ada, 'Third words', 'First words');
    assert.match(succeeded(await publish(ada, id)).stdout, /Shared as #1/);
    const ids = logEntries(hub.dataDir).map((entry) => entry.id);
    assert.equal(ids[0], id);
    assert.deepEqual(chain(), [
      ['First words', undefined],
      ['Second words', ids[0]],
      ['Third words', ids[1]],
      ['First words', ids[2]],
    ]);
    assert.deepEqual(
      (await listed()).map((entry) => entry.id),
      [ids[3]],
    );
    const all = await listed('--all');
    assert.deepEqual(
      all.map((entry) => entry.superseded_by),
      [ids[3], ids[3], ids[3], undefined],
    );
    const { stdout: both } = succeeded(await reader.ctx(['show', String(2)]));
    assert.match(both, /^## Decision 1 [^]*First words[^]*^## Decision 2 [^]*Second words/m);
    assert.match(
      both,
      new RegExp(`^id: +${ids[3] ?? ''}$[^]*^asked: +for ${ids[1] ?? ''}, [^]*^replaced: +by ${ids[3]}$`, 'm'),
    );
    const { stdout: json } = succeeded(await reader.ctx(['show', id, '--json']));
    const { entry, asked } = JSON.parse(json) as Record<'entry' | 'asked', { id: string }>;
    assert.deepEqual([entry.id, asked.id], [ids[3], id]);
    // In the project that owns the entry, every reference resolves to the local entry.
    for (const name of ['#2', '3', ids[1] ?? '', ids[3] ?? ''])
      assert.match(succeeded(await ada.ctx(['show', name])).stdout, /^id: +first-id$[^]*First words/m, name);
    assert.match(succeeded(await reader.ctx(['show', '#4'])).stdout, /^## Decision 1 /);
    const found = JSON.parse(succeeded(await reader.ctx(['search', 'words', '--json'])).stdout) as {
      entries: { id: string }[];
    };
    assert.deepEqual(
      found.entries.map((entry) => entry.id),
      [ids[3]],
    );
    const packet = succeeded(await reader.ctx(['agent', '--include-hub'])).stdout;
    assert.equal([...packet.matchAll(/^First words$/gm)].length, 1);
    assert.ok(!packet.includes('Second words'));
    // None of the steps above changed the local file.
    assert.match(ada.read('DECISIONS.md'), /ctx:id=first-id/);
  });

  it('replaces the queued version with its edit while the hub is offline', async () => {
    await hub.kill9();
    assert.equal((await ada.ctx(['add', 'decision', 'Before', ...DECISION_FIELDS, '--id', 'x', '--share'])).code, 75);
    edit(ada, 'Before', 'After');
    assert.equal((await publish(ada, 'x')).code, 75);
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
    succeeded(await ada.ctx(['connection', 'publish']));
    assert.deepEqual(chain(), [['After', undefined]]);
  });

  it('shares an edit when the entry is added again with --share, and explains what to do if the text differs', async () => {
    const add = ['add', 'convention', 'Old rule', '--id', 'rule', '--share'];
    succeeded(await ada.ctx(add));
    edit(ada, 'Old rule', 'New rule', 'CONVENTIONS.md');
    succeeded(await ada.ctx(['add', 'convention', 'New rule', '--id', 'rule', '--share']));
    assert.deepEqual(chain(), [
      ['Old rule', undefined],
      ['New rule', 'rule'],
    ]);
    const other = await ada.ctx(add);
    assert.equal(other.code, 65);
    assert.match(other.stderr, /ctx share --id rule/);
  });

  it('stores an entry or edit once when two users of one repository share it', async () => {
    fs.writeFileSync(
      ada.file('DECISIONS.md'),
      '# Decisions\n\n## [2026-01-31-120000] By hand\n\n**Context**: a\n\n**Rationale**: b\n\n**Consequence**: c\n',
    );
    const bob = await colleague();
    const { stdout } = succeeded(await ada.ctx(['list', 'decision', '--json']));
    const id = (JSON.parse(stdout) as { entries: Listed[] }).entries[0]?.id ?? '';
    assert.match(id, /^h1-/);
    succeeded(await publish(ada, id));
    assert.match(succeeded(await publish(bob, id)).stdout, /#1/);
    for (const project of [ada, bob]) edit(project, '**Context**: a', '**Context**: changed');
    succeeded(await publish(ada, id));
    assert.match(succeeded(await publish(bob, id)).stdout, /#1/);
    assert.equal(logEntries(hub.dataDir).length, 2);
  });

  it('reports a conflict when two users share different text under one derived ID, whether or not they synced', async () => {
    const text = (context: string): string =>
      `# Decisions\n\n## [2026-01-31-120000] By hand\n\n**Context**: ${context}\n\n**Rationale**: b\n\n**Consequence**: c\n`;
    fs.writeFileSync(ada.file('DECISIONS.md'), text("Ada's words"));
    const bob = await colleague();
    fs.writeFileSync(bob.file('DECISIONS.md'), text("Bob's words"));
    const { stdout } = succeeded(await bob.ctx(['list', 'decision', '--json']));
    const id = (JSON.parse(stdout) as { entries: Listed[] }).entries[0]?.id ?? '';
    succeeded(await publish(ada, id));
    for (const looked of [false, true]) {
      if (looked) succeeded(await bob.ctx(['connection', 'sync']));
      const refused = await publish(bob, id);
      assert.equal(refused.code, 65, refused.stderr);
      assert.match(refused.stderr, looked ? /different text/ : /id_conflict/);
      assert.ok(!refused.stderr.includes("Ada's"));
    }
    assert.equal(logEntries(hub.dataDir).length, 1);
    assert.match(bob.read('DECISIONS.md'), /Bob's words/);
    succeeded(await publish(bob, id, '--replace'));
    assert.deepEqual(chain(), [
      ['By hand', undefined],
      ['By hand', id],
    ]);
  });

  it('does not let a teammate with an older file revert a newer version', async () => {
    succeeded(await ada.ctx(['add', 'decision', 'Old text', ...DECISION_FIELDS, '--id', 'shared-id', '--share']));
    const bob = await colleague();
    edit(ada, 'Old text', 'New text');
    succeeded(await publish(ada, 'shared-id'));
    succeeded(await bob.ctx(['connection', 'sync']));
    const refused = await publish(bob, 'shared-id');
    assert.equal(refused.code, 65, refused.stderr);
    assert.equal(logEntries(hub.dataDir).length, 2);
  });

  it("hides nothing when a project claims to supersede another project's entry", async () => {
    succeeded(await ada.ctx(['add', 'decision', 'Stays in sight', ...DECISION_FIELDS, '--id', 'victim', '--share']));
    const mallory = await newProject('mallory');
    await connect(mallory, hub);
    const line = {
      id: 'usurper',
      type: 'decision',
      content: 'Mine now',
      timestamp: '2026-01-31T09:30:00Z',
      supersedes: 'victim',
    };
    const file = path.join(mallory.dir, 'lines.jsonl');
    fs.writeFileSync(file, `${JSON.stringify(line)}\n`);
    succeeded(await mallory.ctx(['connection', 'publish', '--from', file]));
    assert.deepEqual(
      (await listed()).map((entry) => entry.title),
      ['Stays in sight', 'Mine now'],
    );
    for (const command of [['feed'], ['search', 'sight']])
      assert.match(succeeded(await reader.ctx(command)).stdout, /Stays in sight/);
    assert.deepEqual(mirroredIds(reader), ['victim', 'usurper']);
  });
});
