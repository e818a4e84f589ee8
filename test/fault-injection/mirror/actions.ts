/** What the team, the code host and the operator do. Each action returns false if there was nothing to do it with. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { backupTarget, logFile } from '../../support/hub-log';
import { listChildProcesses } from '../../support/process-stats';
import { succeeded } from '../../support/projects';
import { checkErasedLines, checkLaptop, checkReaders, readApplying } from './checks';
import { Model } from './model';
import { findTopic, KINDS, type Text, type Tree, writeTree } from './texts';
import type { Laptop, World } from './world';

type Action = (world: World) => boolean | Promise<boolean>;

/** A missing folder retires nothing, so the first record and the first rule are never deleted. */
const PERMANENT_TOPICS = ['topic1', 'topic3'];

const MAX_KILL_ATTEMPTS = 5;

const pickLaptop = ({ random, laptops }: World): Laptop => random.oneOf(laptops) ?? assert.fail();

/**
 * Adds, edits, renames, replaces, retires or deletes something.
 * @returns the new tree, and the topics that differ
 */
function changeTree(world: World, tree: Tree): { readonly tree: Tree; readonly topics: readonly string[] } {
  const { random } = world;
  const old = random.oneOf([...tree.values()]) ?? assert.fail();
  const withTexts = (...texts: Text[]) => ({
    tree: new Map([...tree, ...texts.map((text) => [text.topic, text] as const)]),
    topics: texts.map(({ topic }) => topic),
  });
  const hasStatus = old.kind === 'decision' || old.kind === 'record';
  const change = random.pick(['add', 'add', 'edit', 'edit', 'rename', 'replace', 'status', 'delete']);
  if (change === 'add') return withTexts(world.createText(random.pick(KINDS)));
  if (change === 'rename') {
    const renamed = { ...old, name: old.name + 1 };
    return withTexts(old.kind === 'record' && random.chance(0.5) ? renamed : world.revise(renamed));
  }
  if (change === 'replace' && old.kind === 'decision') {
    const successor = world.createText('decision');
    return withTexts(successor, world.revise(old, { stage: 'obsolete', successor: successor.topic }));
  }
  if (change === 'status' && (hasStatus || old.kind === 'task')) {
    const stage = hasStatus
      ? random.pick(['current', 'proposed', 'obsolete'] as const)
      : random.pick(['current', 'obsolete'] as const);
    return withTexts(world.revise(old, { stage, successor: undefined }));
  }
  if (change !== 'delete' || PERMANENT_TOPICS.includes(old.topic)) return withTexts(world.revise(old));
  return { tree: new Map([...tree].filter(([topic]) => topic !== old.topic)), topics: [old.topic] };
}

function toId({ kind, topic }: Text): string {
  if (kind === 'record') return topic.replace('topic', 'ADR-');
  return kind === 'rule' ? `rule:${topic}` : topic;
}

/** Drops the laptop's work, and starts again from the remote: on a branch, on `main` itself, or on no branch. */
function restartWork(world: World, laptop: Laptop): void {
  const { folder } = laptop;
  world.git(folder, 'fetch', '-q');
  world.git(folder, 'add', '-A');
  const target = world.random.pick([['-B', `work-${world.transcript.length}`], ['-B', 'main'], ['--detach']]);
  world.git(folder, 'checkout', '-qf', ...target, 'origin/main');
  laptop.base = world.pushedTip;
  laptop.files = world.pushedTip;
}

export async function shareDraft(world: World): Promise<boolean> {
  const laptop = pickLaptop(world);
  const { folder, files: oldFiles } = laptop;
  const { tree, topics } = changeTree(world, oldFiles);
  laptop.files = tree;
  writeTree(folder.cwd, tree);
  for (const topic of topics) {
    const text = tree.get(topic) ?? oldFiles.get(topic) ?? assert.fail();
    if (text.kind === 'record' && !tree.has(topic)) continue;
    const sharing = world.random.chance(0.2) ? ['share', '--changed'] : ['share', '--id', toId(text)];
    const args = tree.has(topic) ? sharing : ['delete', toId(text), '--share'];
    const { code, stderr } = await world.markers.share(() => folder.run(...args));
    // Only a retraction may stop a draft.
    const isUnhindered = tree.has(topic) && !world.erasedTopics.has(topic);
    if (isUnhindered) assert.equal(code, 0, stderr);
  }
  return true;
}

/** Tries to make something count, or stop counting, without a merge. */
async function bypassReview(world: World): Promise<boolean> {
  const { folder, files } = pickLaptop(world);
  const text = world.random.oneOf([...files.values()].filter(({ kind }) => kind !== 'record'));
  if (text === undefined) return false;
  const id = toId(text);
  const args = world.random.pick([
    ['accept', id],
    ['review', 'retire', id, 'Not needed'],
    ['delete', id, '--share', '--yes'],
    ['share', '--id', id, '--replace'],
    ['share', '--merged'],
    ['share', 'learning', `Ship parcels as in ${world.createText('learning').revision}`],
  ]);
  await world.markers.share(() => folder.run(...args));
  writeTree(folder.cwd, files);
  return true;
}

function mergeWork(world: World, isSquash: boolean): boolean {
  const laptop = world.random.oneOf(world.laptops.filter(({ base, files }) => base !== files));
  if (laptop === undefined) return false;
  const { folder, base, files } = laptop;
  const merged = new Map(world.tip);
  for (const topic of base.keys()) if (!files.has(topic)) merged.delete(topic);
  for (const [topic, text] of files) if (base.get(topic) !== text) merged.set(topic, text);
  world.commitFiles(folder, files);
  world.git(world.host, 'fetch', '-q', folder.cwd, 'HEAD');
  if (!isSquash) world.git(world.host, 'merge', '-q', '-s', 'ours', '--no-ff', '--no-commit', 'FETCH_HEAD');
  world.commit(merged);
  laptop.base = files;
  return true;
}

/** @returns the IDs of what the pass has held back, by topic */
export async function runPass(world: World, args: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const { stdout } = succeeded(await world.operate('mirror', ...args, '--json'));
  type Report = Readonly<Record<'held' | 'problems', readonly { readonly id: string; readonly file: string }[]>>;
  const [mirror] = (JSON.parse(stdout) as { mirrors: { commit: string; last_pass: Report }[] }).mirrors;
  assert.equal(mirror?.commit, world.git(world.host, 'rev-parse', 'origin/main'));
  assert.deepEqual(mirror.last_pass.problems, []);
  const toTopic = ({ id, file }: Report['held'][number]): string =>
    findTopic(id) || `topic${Number(/\d+/.exec(file)?.[0])}`;
  return new Map(mirror.last_pass.held.map((entry) => [toTopic(entry), entry.id]));
}

async function finishPass(world: World, ...args: readonly string[]): Promise<void> {
  const heldIds = await runPass(world, args);
  const allowed = world.held.find(({ id }) => args.includes(id))?.text;
  const logFacts = world.readLogFacts();
  checkErasedLines(world, allowed);
  const held = world.model.runPass(world.pushedTip, logFacts, allowed?.topic);
  assert.deepEqual([...heldIds.keys()].sort(), held.map(({ topic }) => topic).sort(), 'other entries are held back');
  world.held = held.map((text) => ({ text, id: heldIds.get(text.topic) ?? '' }));
  await checkReaders(world);
}

export async function pushAndPass(world: World): Promise<boolean> {
  world.push();
  // A laptop that sees the merge first must leave its drafts to the mirror.
  const laptop = pickLaptop(world);
  world.git(laptop.folder, 'fetch', '-q');
  await laptop.folder.print('sync');
  await finishPass(world, '--now');
  await checkLaptop(laptop);
  return true;
}

/** Kills the mirror's process or the whole hub while a pass fetches, or the hub as soon as a pass has published. */
async function killPass(world: World, attempt = 1): Promise<boolean> {
  const text = world.createText('learning');
  world.commit(new Map([...changeTree(world, world.tip).tree, [text.topic, text]]));
  world.push();
  const { dataDir, process: hub } = world.hub;
  const moment = world.random.pick(['fetch', 'fetch, with the hub', 'publish']);
  const clonesDir = path.join(dataDir, 'mirrors');
  const packsDir = fs
    .readdirSync(clonesDir, { recursive: true, encoding: 'utf8' })
    .find((name) => name.endsWith('objects/pack'));
  const watcher = fs.watch(moment === 'publish' ? logFile(dataDir) : path.join(clonesDir, packsDir ?? assert.fail()));
  const pass = world.operate('mirror', '--now');
  await Promise.race([once(watcher, 'change'), pass]);
  watcher.close();
  if (moment !== 'fetch') await world.hub.kill9();
  else for (const pid of listChildProcesses(hub.process.pid ?? 0, 'mirror.js')) process.kill(pid, 'SIGKILL');
  const wasInterrupted = (await pass).code !== 0;
  if (moment !== 'fetch') await world.restartHub();
  await finishPass(world, '--now');
  // On a busy machine, the pass may have won the race.
  return wasInterrupted || (attempt < MAX_KILL_ATTEMPTS && killPass(world, attempt + 1));
}

const retractDraft = ({ markers }: World, folder: Laptop['folder'], id: string): Promise<boolean> =>
  markers.withhold('retract', id, async () => (await folder.run('retract', id)).code === 0);

async function retract(world: World): Promise<boolean> {
  const { name, folder } = pickLaptop(world);
  const log = world.readLog();
  const draft = world.random.oneOf(log.filter(({ client, isErased }) => client.startsWith(`${name}@`) && !isErased));
  if (draft === undefined) return false;
  const isRetracted = await retractDraft(world, folder, draft.id);
  world.noteErasures(log);
  await finishPass(world, '--now');
  return isRetracted;
}

/** Shares a draft of an ADR. Its file stays until the laptop's next change. */
export async function shareNewRecord(world: World, text: Text): Promise<Laptop> {
  const laptop = pickLaptop(world);
  writeTree(laptop.folder.cwd, new Map([...laptop.files, [text.topic, text]]));
  await laptop.folder.print('share', toId(text));
  return laptop;
}

/** Shares a new ADR and retracts it. A review then renames its file, and squashes the branch. */
async function mergeRetracted(world: World): Promise<boolean> {
  const text = world.createText('record');
  const { folder, files } = await shareNewRecord(world, text);
  const log = world.readLog();
  const { id } = log.find(({ topic }) => topic === text.topic) ?? assert.fail();
  await world.markers.withhold('retract', id, () => folder.print('retract', toId(text)).then(() => true));
  world.noteErasures(log);
  writeTree(folder.cwd, files);
  world.commit(new Map([...world.tip, [text.topic, { ...text, name: 1 }]]));
  return pushAndPass(world);
}

async function redact(world: World, isWanted: (key: string) => boolean = () => true): Promise<boolean> {
  const log = world.readLog();
  const { id, topic = '' } =
    world.random.oneOf(
      log.filter((version) => version.topic !== '' && !version.isErased && isWanted(version.key ?? '')),
    ) ?? {};
  if (id === undefined) return false;
  assert.ok(
    await world.markers.withhold('redact', id, async () => (await world.operate('redact', `shop/${id}`)).code === 0),
  );
  world.noteErasures(log);
  world.model.redact(topic);
  world.backup?.redactedTopics.push(topic);
  await finishPass(world, '--now');
  return true;
}

async function allow(world: World): Promise<boolean> {
  const held = world.random.oneOf(world.held);
  if (held === undefined) return false;
  world.markers.release(held.text.revision);
  await finishPass(world, '--allow', held.id);
  return true;
}

/** Redacts one record and flags another. A reread must then change nothing. */
async function reread(world: World): Promise<boolean> {
  const reader = world.readers[0] ?? assert.fail();
  const isRecord = (text: string): boolean => text.includes('docs/adr/');
  const listRecords = async () =>
    (await readApplying(reader, 'list')).filter(({ content }) => isRecord(content)).sort((a, b) => a.number - b.number);
  await redact(world, isRecord);
  const flagged = world.random.oneOf(await listRecords());
  if (flagged !== undefined) await reader.print('flag', String(flagged.number), 'outdated', 'We ship by rail now');
  const before = await listRecords();
  assert.equal(
    before.some(({ flag }) => flag !== undefined),
    flagged !== undefined,
  );
  succeeded(await world.operate('mirror', '--reread', '--yes'));
  await finishPass(world, '--now');
  const after = await listRecords();
  const toFacts = ({ number, first_id, flag, edited, content }: (typeof after)[number]) => ({
    number,
    first_id,
    flag,
    edited,
    content,
  });
  assert.deepEqual(after.map(toFacts), before.map(toFacts));
  return after.length > 0;
}

/** Makes a backup, or restores the last one. */
async function restore(world: World): Promise<boolean> {
  const { backup } = world;
  if (backup === undefined) {
    const dir = backupTarget();
    succeeded(await world.operate('backup', dir));
    world.backup = { dir, model: new Model(world.model), log: world.readLog(), redactedTopics: [] };
    return false;
  }
  await world.hub.stop();
  succeeded(await world.operate('restore', backup.dir, '--yes'));
  await world.restartHub();
  // The hub still knows the lines that were erased after the backup.
  for (const revision of world.model.erasedLines) backup.model.erasedLines.add(revision);
  world.model = backup.model;
  world.backup = undefined;
  world.checkedIds = new Set(backup.log.map(({ id }) => id));
  world.noteErasures(backup.log);
  for (const topic of backup.redactedTopics) world.model.redact(topic);
  world.numbers.clear();
  // The laptops send their drafts again, and nothing else happens until the operator resumes.
  for (const { folder } of world.laptops) await folder.run('sync');
  assert.notEqual((await world.operate('mirror', '--now')).code, 0);
  await checkReaders(world);
  await finishPass(world, '--resume', '--yes');
  return true;
}

function commitAgain(world: World, isForced: boolean): boolean {
  const index = world.commits.length - 1 - world.random.between(1, 3);
  const earlier = world.commits[index];
  if (earlier === undefined) return false;
  if (isForced) {
    world.git(world.host, 'reset', '-q', '--hard', earlier.id);
    world.commits.length = index + 1;
    world.transcript.push(`main is reset to ${earlier.id}`);
  } else world.commit(earlier.tree);
  return true;
}

/** Each action, with how often it is in a shuffled round. */
export const ACTIONS: readonly (readonly [name: string, count: number, action: Action])[] = [
  ['draft', 8, shareDraft],
  ['bypass', 3, bypassReview],
  ['pull', 3, (world) => (restartWork(world, pickLaptop(world)), true)],
  ['commit', 4, (world) => (world.commit(changeTree(world, world.tip).tree), true)],
  ['merge', 2, (world) => mergeWork(world, false)],
  ['squash', 2, (world) => mergeWork(world, true)],
  ['revert', 1, (world) => commitAgain(world, false)],
  ['force-push', 1, (world) => commitAgain(world, true)],
  ['merge a retracted draft', 1, mergeRetracted],
  ['pass', 4, pushAndPass],
  ['read', 1, (world) => checkReaders(world).then(() => true)],
  ['kill', 1, killPass],
  ['retract', 1, retract],
  ['redact', 1, redact],
  ['reread', 1, reread],
  ['allow', 1, allow],
  ['restore', 2, restore],
];
