/** Compares what each surface shows with the model. */

import assert from 'node:assert/strict';
import { DAY_MS } from '../../../core/base/units';
import { runCommand } from '../../support/run-command';
import { type Folder, readExport } from '../../support/team';
import { findKey, findTopic, getKey, listRevisions, type Text } from './texts';
import { type Laptop, REPOSITORY, type World } from './world';

interface Listed {
  readonly id: string;
  readonly content: string;
  readonly stage: string;
  readonly number: number;
  readonly first_id: string;
  readonly held?: string;
  readonly flag?: object;
  readonly edited?: object;
  readonly counted?: { readonly content: string };
}

const describeText = (text: Text): string => `${text.topic} ${text.stage} ${getKey(text)}`;
const listApplying = ({ model }: World): Text[] => model.listCounting().filter(({ stage }) => stage !== 'obsolete');

export async function readApplying(reader: Folder, ...args: readonly string[]): Promise<readonly Listed[]> {
  const { entries } = await reader.json<{ entries: Listed[] }>(...args, '--project', 'shop', '--limit', '200');
  return entries.filter(({ stage }) => stage === 'current' || stage === 'proposed');
}

function assertSameEntries(world: World, entries: readonly Listed[], surface: string): void {
  const found = entries.map(
    ({ stage, content, counted = { content } }) => `${findTopic(counted.content)} ${stage} ${findKey(counted.content)}`,
  );
  assert.deepEqual(found.sort(), listApplying(world).map(describeText).sort(), `${surface} differs from the model`);
}

async function checkAgentSurfaces(world: World, reader: Folder): Promise<void> {
  const countingRevisions = new Set(world.model.listCounting().map(({ revision }) => revision));
  const stdin = JSON.stringify({ prompt: 'How do we ship parcels?' });
  const hook = await runCommand(['agent', '--hook', '--prompt', '--format', 'text'], { ...reader, stdin });
  const offered = listRevisions(hook.stdout).filter((revision) => !countingRevisions.has(revision));
  assert.deepEqual(offered, [], 'the prompt hook offers text that does not count');
  const exported = listRevisions(readExport(reader));
  const pushedRevisions = new Set([...world.pushedKeys].flatMap(listRevisions));
  const missing = listApplying(world).filter(({ revision }) => !exported.includes(revision));
  assert.deepEqual(missing.map(describeText), [], 'the export lacks text that counts');
  const unmerged = exported.filter((revision) => !pushedRevisions.has(revision));
  assert.deepEqual(unmerged, [], 'the export has text that was never merged');
}

/** Every reader's current entries are the tip's, apart from what is held back. This holds between passes too. */
export async function checkReaders(world: World): Promise<void> {
  for (const [index, reader] of world.readers.entries()) {
    await reader.print('sync');
    const entries = await readApplying(reader, 'list');
    assertSameEntries(world, entries, `the list of reader ${index}`);
    if (index > 0) continue;
    assertSameEntries(world, await readApplying(reader, 'search', 'parcels'), 'the search');
    await checkAgentSurfaces(world, reader);
    for (const { content, number } of entries) {
      const topic = findTopic(content);
      assert.equal(number, world.numbers.get(topic) ?? number, `${topic} has a new number`);
      if (topic !== '') world.numbers.set(topic, number);
    }
  }
}

/** Whatever the repository has published was in some commit of the branch. */
export function checkLog(world: World): void {
  const versions = world.readLog().filter(({ client, key }) => client === REPOSITORY && key !== undefined);
  assert.ok(versions.length > 0);
  assert.deepEqual(
    versions.filter(({ key = '' }) => !world.pushedKeys.has(key)),
    [],
  );
}

/** No pass has given readers an erased line, unless an operator released it or a person had shared it again. */
export function checkErasedLines(world: World, allowed: Text | undefined): void {
  const before = world.readLogFacts().readableLines;
  world.checkedIds = new Set(world.readLog().map(({ id }) => id));
  const returned = [...world.readLogFacts().readableLines].filter(
    (line) => world.model.erasedLines.has(line) && !before.has(line) && line !== allowed?.revision,
  );
  assert.deepEqual(returned, [], 'the mirror has published an erased line');
}

/** A month after the last draft, a reader has the default branch and no draft, and knows what is held back. */
export async function checkAfterAMonth(world: World): Promise<void> {
  const reader = world.readers[0] ?? assert.fail();
  const readRealTime = Date.now;
  Date.now = () => readRealTime() + 31 * DAY_MS;
  const { entries } = await reader
    .json<{ entries: Listed[] }>('list', '--project', 'shop', '--limit', '200')
    .finally(() => (Date.now = readRealTime));
  const shown = entries.filter(({ stage }) => stage !== 'obsolete');
  assertSameEntries(
    world,
    shown.map((entry) => ({ ...entry, counted: entry })),
    'the list after 31 days',
  );
  for (const { content, held } of shown) {
    const merged = world.pushedTip.get(findTopic(content)) ?? assert.fail();
    assert.equal(held, findKey(content) === getKey(merged) ? undefined : 'changed', `the note on ${merged.topic}`);
  }
}

/** A laptop has nothing pending or rejected. An up-to-date one also has no chores, whatever its files say. */
export async function checkLaptop({ folder }: Laptop): Promise<void> {
  await folder.print('sync');
  const status = await folder.json<{ outbox: number; rejected: { code: string }[]; states: { share_state: string }[] }>(
    'status',
  );
  assert.equal(status.outbox, 0);
  assert.deepEqual(status.rejected, []);
  assert.deepEqual(
    status.states.filter(({ share_state }) => share_state !== 'behind'),
    [],
  );
}
