/**
 * Measures each everyday feature on a hub of the usual size, and on hubs that have ten times as much of one thing, or
 * of everything (`size`). `CTX_GROWTH` selects dimensions and interfaces, as in `CTX_GROWTH=replies,mentions,web`.
 */

import { pathToFileURL } from 'node:url';
import { CHROME } from '../../support/chrome';
import { removeTempDirs } from '../../support/processes';
import type { Bench, Group } from '../bench';
import { measureIndexing, measureStart } from '../growth/hub';
import { measureMcp } from '../growth/mcp';
import type { Cost, Costs } from '../growth/meter';
import { addOpenItems } from '../growth/proposals';
import { type Size, Team, USUAL_SIZE } from '../growth/team';
import { measureDecidingInTerminal, measureFirstSync, measureTerminal } from '../growth/terminal';
import { measureDecidingInWebUi, measureWebUi } from '../growth/web-ui';
import { atMost, formatNumber, missingRow, type Row } from '../report';
import type { ServerScript } from './editor';

const GROUP = 'growth';
const FACTOR = 10;
/** The goal for a feature that shows a fixed amount. */
const MAX_FIXED_GROWTH = 2;
/** The features whose job is to read everything. Their goal is {@link FACTOR}. */
const READS_EVERYTHING = /: (?:first sync|start|indexing)$/;

const DIMENSIONS = [...(Object.keys(USUAL_SIZE) as (keyof Size)[]), 'size'] as const;
const INTERFACES = ['hub', 'terminal', 'mcp', 'web', 'editor'] as const;
type Interface = (typeof INTERFACES)[number];

const loadServerScript = (): Promise<ServerScript> =>
  import(pathToFileURL('scripts/programs/vscode-server.mjs').href) as Promise<ServerScript>;

/** Returns the names that `CTX_GROWTH` lists, or all of them if it lists none. */
function select<Name extends string>(names: readonly Name[]): readonly Name[] {
  const words = process.env['CTX_GROWTH']?.split(',').filter(Boolean) ?? [];
  const knownWords: readonly string[] = [...DIMENSIONS, ...INTERFACES];
  const unknownWord = words.find((word) => !knownWords.includes(word));
  if (unknownWord !== undefined) throw new Error(`CTX_GROWTH has "${unknownWord}". Use ${knownWords.join(', ')}.`);
  const selectedNames = names.filter((name) => words.includes(name));
  return selectedNames.length > 0 ? selectedNames : names;
}

function enlarge(dimension: (typeof DIMENSIONS)[number]): Size {
  const size = { ...USUAL_SIZE };
  for (const name of Object.keys(size) as (keyof Size)[]) {
    if (dimension === name || dimension === 'size') size[name] *= FACTOR;
  }
  return size;
}

async function findObstacle(name: Interface): Promise<string | undefined> {
  if (name === 'web' && CHROME === undefined) return "Chromium isn't installed";
  return name === 'editor' ? (await loadServerScript()).serverObstacle() : undefined;
}

async function measureInEditor(
  name: 'measureEditor' | 'measureDecidingInEditor',
  team: Team,
  rounds: number,
): Promise<Costs> {
  const script = await loadServerScript();
  const editor = await import('../growth/editor');
  const install = script.ensureServer(script.CURRENT_VERSION);
  return editor[name](team, rounds, { install, chrome: script.ensureChrome() });
}

/** @returns the costs by interface and feature, such as `web: search` */
async function measureTeam(bench: Bench, size: Size, interfaces: readonly Interface[]): Promise<Map<string, Cost>> {
  const rounds = bench.quick ? 1 : 2;
  const costs = new Map<string, Cost>();
  const record = (name: Interface, featureCosts: Costs): void => {
    for (const [feature, cost] of Object.entries(featureCosts)) {
      costs.set(`${name}: ${feature}`, cost);
      bench.say(`${name}: ${feature}: ${describeCost(cost)}`);
    }
  };

  const team = await Team.start(size);
  try {
    if (interfaces.includes('hub')) record('hub', await measureStart(team, rounds));
    // The other features need the cache and the index.
    record('terminal', { 'first sync': await measureFirstSync(team) });
    record('hub', { indexing: await measureIndexing(team) });
    if (interfaces.includes('terminal')) record('terminal', await measureTerminal(team, rounds));
    // A response is so cheap that it takes more rounds to even out the garbage collector.
    if (interfaces.includes('mcp')) record('mcp', await measureMcp(team, 5 * rounds));
    if (interfaces.includes('web')) record('web', await measureWebUi(team, rounds));
    if (interfaces.includes('editor')) record('editor', await measureInEditor('measureEditor', team, rounds));

    await addOpenItems(team, size.entries);
    if (interfaces.includes('terminal')) record('terminal', await measureDecidingInTerminal(team, rounds));
    if (interfaces.includes('web')) record('web', await measureDecidingInWebUi(team, rounds));
    if (interfaces.includes('editor')) record('editor', await measureInEditor('measureDecidingInEditor', team, rounds));
    return costs;
  } finally {
    await team.hub.stop();
    removeTempDirs();
  }
}

function describeCost({ clientMs, clientMib, hubMs, hubMib }: Cost): string {
  const hub = `hub ${formatNumber(hubMs)} ms, ${formatNumber(hubMib)} MiB`;
  return clientMib === 0 ? hub : `client ${formatNumber(clientMs)} ms, ${formatNumber(clientMib)} MiB, ${hub}`;
}

const getTotalMs = ({ clientMs, hubMs }: Cost): number => clientMs + hubMs;

function toRow(name: string, cost: Cost): Row {
  return { group: GROUP, name, unit: 'ms', ours: getTotalMs(cost), durability: '', note: describeCost(cost) };
}

function compareCosts(name: string, dimension: string, cost: Cost, usualCost: Cost): Row {
  const ratio = getTotalMs(cost) / getTotalMs(usualCost);
  const maxRatio = READS_EVERYTHING.test(name) ? FACTOR : MAX_FIXED_GROWTH;
  return {
    ...toRow(`${name}, ${FACTOR} times the ${dimension}`, cost),
    against: 'usual size',
    other: getTotalMs(usualCost),
    ratio,
    goal: atMost(maxRatio),
    reached: ratio <= maxRatio,
  };
}

export const growthGroup: Group = async (bench) => {
  const rows: Row[] = [];
  const interfaces: Interface[] = [];
  for (const name of select(INTERFACES)) {
    const obstacle = await findObstacle(name);
    if (obstacle === undefined) interfaces.push(name);
    else rows.push(missingRow({ group: GROUP, name, note: obstacle }));
  }

  bench.say('growth, usual size');
  const usualCosts = await measureTeam(bench, USUAL_SIZE, interfaces);
  const costsByDimension = new Map<string, ReadonlyMap<string, Cost>>();
  for (const dimension of select(DIMENSIONS)) {
    bench.say(`growth, ${FACTOR} times the ${dimension}`);
    costsByDimension.set(dimension, await measureTeam(bench, enlarge(dimension), interfaces));
  }

  for (const [name, usualCost] of usualCosts) {
    rows.push(toRow(name, usualCost));
    for (const [dimension, costs] of costsByDimension) {
      const cost = costs.get(name);
      if (cost !== undefined) rows.push(compareCosts(name, dimension, cost, usualCost));
    }
  }
  return rows;
};
