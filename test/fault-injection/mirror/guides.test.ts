/**
 * A new node or a new index publishes what the running hub publishes, and a restored hub nothing that was withheld at
 * its backup or in its audit log.
 *
 * The test grows a real cluster whose guides share lines and images, each with a marker. It redacts, hides, edits,
 * reverts, renames and deletes guides, deletes withheld records that have chapters, replaces the mirror, deletes
 * indexes, and adds and stops nodes. It restores backups with a current, an old and no audit log. Every node and every
 * restored hub must serve exactly what its model does. `CTX_MIRROR_PROGRAM` runs it with another build's `ctx.js`.
 */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { backupTarget } from '../../support/hub-log';
import { hasGit, removeTempDirs } from '../../support/processes';
import { scaled } from '../../support/scale';
import { Random } from '../simulation/random';
import { GuideModel, toFirstName } from './guide-model';
import { GuideWorld, PROGRAM } from './guide-world';

const RUNS = Number(process.env['CTX_MIRROR_RUNS'] ?? scaled(1, 10));
const ROUNDS = Number(process.env['CTX_MIRROR_ROUNDS'] ?? scaled(1, 3));
const MAX_NODES = 4;

/** @returns false if there was nothing to do it with */
type Action = (world: GuideWorld) => Promise<boolean>;

/** Hides or redacts a page whose line two other pages have too. */
async function withhold(world: GuideWorld, command: 'hide' | 'redact'): Promise<boolean> {
  const { model, random } = world;
  const line = world.createName('line');
  const name = world.createName('page');
  const copy = world.createName('page');
  // By now, every page may be withheld or held back.
  const [edited, lines] = random.oneOf([...model.published]) ?? [world.createName('page'), []];
  world.commit(name, [line]);
  world.commit(copy, [line]);
  world.commit(edited, [...lines, line]);
  await world.pass();
  await world.mark({ command, name });
  await world.check();
  return true;
}

async function unhide(world: GuideWorld): Promise<boolean> {
  const name = world.random.oneOf([...world.model.hidden.keys()]);
  if (name === undefined) return false;
  // A hidden page loses its kept lines with the next pass.
  await world.pass();
  await world.mark({ command: 'unhide', name });
  await world.pass();
  return true;
}

/** Renames or deletes a withheld page. Its text and its image stay withheld. */
async function moveWithheld(world: GuideWorld, action: 'rename' | 'delete'): Promise<boolean> {
  const name = world.random.oneOf([...world.tip.keys()].filter((page) => world.model.isMarked(toFirstName(page))));
  if (name === undefined) return false;
  if (action === 'rename') world.rename(name);
  else world.commit(name, undefined);
  await world.pass();
  return true;
}

/** Adds any page's line to another page, or removes it. */
async function edit(world: GuideWorld): Promise<boolean> {
  const [name, lines] = world.random.oneOf([...world.tip]) ?? assert.fail();
  const line = world.random.oneOf([...world.tip.values()].flat()) ?? world.createName('line');
  world.commit(name, lines.includes(line) ? lines.filter((other) => other !== line) : [...lines, line]);
  await world.pass();
  return true;
}

/**
 * Removes a kept line or its page, and reverts that without a pass.
 * @returns false if no page keeps a line
 */
async function removeAndRevert(world: GuideWorld): Promise<boolean> {
  const kept = world.random.oneOf(world.model.listKept());
  if (kept === undefined) return false;
  const lines = world.tip.get(kept.name) ?? [];
  world.commit(kept.name, world.random.chance(0.3) ? undefined : lines.filter((line) => line !== kept.line));
  await world.pass();
  world.commit(kept.name, lines);
  return true;
}

async function revert(world: GuideWorld): Promise<boolean> {
  const hasReverted = await removeAndRevert(world);
  await world.pass();
  return hasReverted;
}

/** A node is down during an edit, and sees only its revert. */
async function missEdit(world: GuideWorld): Promise<boolean> {
  while (world.nodes.length < 3) await addNode(world);
  const node = world.pickNode();
  world.steps.push(`node ${world.nodes.indexOf(node)} stops`);
  await node.stop();
  const hasReverted = await removeAndRevert(world);
  const takesOver = world.random.chance(0.5);
  if (!takesOver) await world.pass();
  await node.restart(PROGRAM);
  await world.waitUntilHealthy();
  await (takesOver ? world.pass(node) : world.check());
  return hasReverted;
}

async function deleteIndex(world: GuideWorld): Promise<boolean> {
  const node = world.pickNode();
  world.deleteIndex(node);
  await world.pass(node);
  return true;
}

async function turnGuidesOffAndOn(world: GuideWorld): Promise<boolean> {
  for (const flags of [['--no-guides'], ['--guides', '--images']])
    await world.run(world.pickNode(), 'mirror', '--project', 'shop', ...flags, '--yes');
  await world.check();
  return true;
}

async function addNode(world: GuideWorld): Promise<boolean> {
  if (world.nodes.length === MAX_NODES) return false;
  world.steps.push('a node joins');
  await world.addNode();
  await world.check();
  return true;
}

/** Makes a backup, or restores the last one. */
async function restore(world: GuideWorld): Promise<boolean> {
  const { backup } = world;
  if (backup !== undefined) {
    // The audit logs must differ.
    if (backup.marks.length === 0) await withhold(world, 'hide');
    world.backup = undefined;
    await world.checkRestores(backup);
    return true;
  }

  const dir = backupTarget();
  await world.run(world.pickNode(), 'backup', dir);
  world.backup = { dir, model: new GuideModel(world.model), marks: [] };
  return false;
}

/** Each action, with how often it is in a shuffled round. */
const ACTIONS: readonly (readonly [name: string, count: number, action: Action])[] = [
  ['redact', 1, (world) => withhold(world, 'redact')],
  ['hide', 1, (world) => withhold(world, 'hide')],
  ['unhide', 1, unhide],
  ['edit', 1, edit],
  ['rename', 1, (world) => moveWithheld(world, 'rename')],
  ['delete', 1, (world) => moveWithheld(world, 'delete')],
  ['replace the mirror', 1, (world) => world.replaceMirror().then(() => true)],
  ['revert', 1, revert],
  ['miss an edit', 1, missEdit],
  ['delete an index', 1, deleteIndex],
  ['turn guides off and on', 1, turnGuidesOffAndOn],
  ['add a node', 1, addNode],
  ['restore', 2, restore],
];

/** @returns the names of the actions that had an effect */
async function simulate(world: GuideWorld): Promise<ReadonlySet<string>> {
  const effective = new Set<string>();
  await world.setUp();
  // From the start, one page keeps a line, and another has lost it.
  await withhold(world, 'redact');
  assert.ok(await revert(world));
  for (let round = 0; round < ROUNDS; round++) {
    const steps = ACTIONS.flatMap(([name, count, action]) =>
      Array.from({ length: count }, () => ({ name, action, order: world.random.next() })),
    );
    for (const { name, action } of steps.sort((a, b) => a.order - b.order)) {
      world.steps.push(`### ${name}`);
      if (await action(world)) effective.add(name);
    }
  }
  return effective;
}

describe('a simulated cluster with mirrored guides (needs Git)', function () {
  this.timeout(900_000);
  before(function () {
    if (!hasGit || process.platform === 'win32') this.skip();
  });
  afterEach(removeTempDirs);

  for (let run = 0; run < RUNS; run++) {
    const seed = (fc.readConfigureGlobal().seed ?? 1) + run;
    it(`withholds the same text and images on new nodes, new indexes and restored hubs, with seed ${seed}`, async () => {
      const world = new GuideWorld(new Random(seed));
      try {
        const effective = await simulate(world);
        for (const name of ['delete an index', 'add a node', 'restore']) assert.ok(effective.has(name), name);
      } catch (error) {
        if (error instanceof Error) error.message += `\n${world.steps.join('\n')}`;
        throw error;
      } finally {
        await Promise.all(world.nodes.map((node) => node.kill()));
      }
    });
  }
});
