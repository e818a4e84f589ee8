/**
 * The hub loses its data directory, and is restored with a current, an old or no audit log. What the mirror then holds
 * back depends on which laptop returns first, so only the markers are checked, and that everything else arrives.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { backupTarget } from '../../support/hub-log';
import { tempDir } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { runPass, shareDraft, shareNewRecord } from './actions';
import type { Command, Knowledge, ServedVersion } from './markers';
import { KINDS, type Text } from './texts';
import { REPOSITORY, type World } from './world';

export const AUDIT_LOGS = ['current', 'old', 'none'] as const;
export const COMMANDS = ['retract', 'redact', 'hide'] as const;

type Step = readonly [name: string, run: () => Promise<unknown>];

interface Copy {
  readonly file: string;
  readonly knowledge: Knowledge;
}

/** Runs a pass, after which readers have each text of the tip, or the operator knows why they don't. */
async function pass(world: World, ...args: readonly string[]): Promise<void> {
  world.push();
  const heldIds = await runPass(world, args);
  const texts = [...world.tip.values()];
  world.held = texts
    .filter(({ topic }) => heldIds.has(topic))
    .map((text) => ({ text, id: heldIds.get(text.topic) ?? '' }));

  const published = (await world.markers.readServed()).filter(({ client }) => client === REPOSITORY);
  const markers = published.flatMap((version) => version.markers);
  const missing = texts.filter(({ topic, revision }) => !heldIds.has(topic) && !markers.includes(revision));
  assert.deepEqual(missing, [], 'texts are missing');

  const { everWithheld } = world.markers;
  const needless = world.held.filter(({ text }) => !everWithheld.has(text.topic) && !everWithheld.has(text.revision));
  assert.deepEqual(needless, [], 'texts are held back without a reason');
}

function merge(world: World, ...texts: readonly Text[]): Promise<void> {
  world.commit(new Map([...world.tip, ...texts.map((text) => [text.topic, text] as const)]));
  return pass(world, '--now');
}

/** Erases or hides any version that the command can name. */
async function withhold(world: World, command: Command, isWanted: (version: ServedVersion) => boolean): Promise<void> {
  const findAuthor = ({ client }: ServedVersion) => world.laptops.find(({ name }) => client.startsWith(`${name}@`));
  const served = (await world.markers.readServed()).filter((version) => version.topic !== '' && isWanted(version));
  const target = world.random.oneOf(served.filter((version) => command !== 'retract' || findAuthor(version)));
  if (target === undefined) return;

  const { id, topic } = target;
  await world.markers.withhold(command, id, async () => {
    const author = command === 'retract' ? findAuthor(target) : undefined;
    succeeded(await (author?.folder.run(command, id) ?? world.operate(command, `shop/${id}`)));
    return true;
  });
  world.erasedTopics.add(topic);
}

/** Merges a text that has withheld lines under another name, and a record also as a new one. */
function mergeCopies(world: World, text: Text): Promise<void> {
  const copies = [{ ...text, name: text.name + 1 }];
  if (text.kind === 'record') copies.push({ ...world.createText('record'), revision: text.revision });
  return merge(world, ...copies);
}

/** Merges a text without the withheld lines. It must arrive, if need be with an operator's release. */
async function correct(world: World, text: Text): Promise<void> {
  const correction = world.revise(world.tip.get(text.topic) ?? text);
  await merge(world, correction);
  const findHold = () => world.held.find((held) => held.text === correction);
  const hold = findHold();
  // A hide covers the correction too.
  if (world.markers.listHidden().some(({ topic }) => topic === text.topic)) return;
  if (hold !== undefined) await pass(world, '--allow', hold.id);
  assert.equal(findHold(), undefined, 'a clean correction stays held back');
}

async function unhide(world: World): Promise<void> {
  const hidden = world.random.oneOf(world.markers.listHidden());
  if (hidden === undefined) return;
  // This fails if nobody has resent the entry.
  if ((await world.operate('unhide', `shop/${hidden.id}`)).code === 0) world.markers.unhide(hidden.topic);
  await pass(world, '--now');
}

function copyAuditLog({ hub, markers }: World): Copy {
  const file = path.join(tempDir('ctx-audit'), 'audit.jsonl');
  fs.copyFileSync(path.join(hub.dataDir, 'audit.jsonl'), file);
  return { file, knowledge: markers.knowledge };
}

async function restore(world: World, backup: Copy, log: Copy | undefined): Promise<void> {
  await world.hub.stop();
  fs.rmSync(world.hub.dataDir, { recursive: true });
  succeeded(
    await world.operate(
      'restore',
      backup.file,
      '--yes',
      '--confirm-access',
      ...(log ? ['--audit-file', log.file] : []),
    ),
  );
  await world.restartHub();
  const storedMarkers = world.readLog().flatMap(({ revisions, isErased }) => (isErased ? [] : revisions));
  world.markers.restore((log ?? backup).knowledge, new Set(storedMarkers));
}

/** @param command what happens to a text that the backup lacks. The old audit log knows of that, and of nothing later. */
export async function playIncident(
  world: World,
  auditLog: (typeof AUDIT_LOGS)[number],
  command: Command,
): Promise<void> {
  const { random, markers } = world;
  const play = async (...steps: readonly Step[]): Promise<void> => {
    for (const [name, run] of random.shuffle(steps)) {
      world.transcript.push(`\n### ${name}`);
      await run();
      await markers.check();
    }
  };

  const backup = { file: backupTarget(), knowledge: markers.knowledge };
  succeeded(await world.operate('backup', backup.file));
  const record = world.createText('record');
  const other = world.createText(random.pick(KINDS));
  const isDraft = command === 'retract' || random.chance(0.5);
  if (isDraft) await play(['draft', () => shareNewRecord(world, record)]);
  await play(['merge', () => merge(world, other, ...(isDraft ? [] : [record]))]);
  await play([command, () => withhold(world, command, ({ topic }) => topic === record.topic)]);

  const oldLog = copyAuditLog(world);
  await play(
    [
      'withhold a new text',
      () => withhold(world, random.pick(['redact', 'hide']), ({ topic }) => topic === other.topic),
    ],
    ['withhold any text', () => withhold(world, random.pick(COMMANDS), () => true)],
  );

  const log = { current: copyAuditLog(world), old: oldLog, none: undefined }[auditLog];
  await play([`restore with the audit log: ${auditLog}`, () => restore(world, backup, log)]);
  const syncs = world.laptops.map(({ name, folder }): Step => {
    const sync = () => folder.run('sync');
    return [`${name} syncs`, () => markers.handBack(name, sync)];
  });
  await play(...syncs, ['resume', () => pass(world, '--resume', '--yes')]);
  await play(
    ['merge copies', () => mergeCopies(world, record)],
    ['rename or correct', () => random.pick([mergeCopies, correct])(world, other)],
    ['draft', () => shareDraft(world)],
    ['unhide', () => unhide(world)],
  );
  await play(['correct', () => correct(world, record)]);
}
