/** Compares `ctx feed`, `ctx show` and `ctx search` on two hubs, of which one has 5,000 unread replies. 1,000 are on the user's entry. */

import { shareAs } from '../../integration/extension/support/team-hub';
import { type HubProcess, startHub } from '../../support/hub-process';
import { removeTempDirs, run } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { type Folder, joinTeam, startProject } from '../../support/team';
import { alternate } from '../alternate';
import type { Group } from '../bench';
import { CTX } from '../hub';
import { addReplies, MAX_SLOWDOWN, REPLY_COUNT } from '../replies';
import { atMost, figureRow, type Row } from '../report';
import { loadTexts } from './texts';

const OTHER_ENTRIES = 1_000;
const MAX_SEARCH_SLOWDOWN = 1.2;
/** The second search has a word of every reply. */
const COMMANDS = [['feed'], ['show', '1'], ['search', 'retry timeout'], ['search', 'release timeout']] as const;

const row = (name: string, ours: number, unit: string, most?: number): Row =>
  figureRow({ group: 'replies', name, ours, unit, durability: '', ...(most && { goal: atMost(most) }) });

async function startReader(hub: HubProcess, hasReplies: boolean): Promise<Folder> {
  const reader = await startProject(await joinTeam(hub, 'ada'), 'shop');
  await reader.print('add', 'decision', 'Rotate keys on Thursday', '-m', 'Can everyone read the old key?', '--share');
  const { entryAt } = loadTexts();
  await shareAs(
    hub,
    'billing',
    Array.from({ length: OTHER_ENTRIES }, (_, index) => ({ type: 'learning', content: entryAt(index).content })),
  );
  if (hasReplies) await addReplies(hub);
  await reader.print('sync');
  return reader;
}

export const repliesGroup: Group = async ({ quick }) => {
  const hubs = [await startHub({ args: ['--no-rate-limit'] }), await startHub({ args: ['--no-rate-limit'] })];
  try {
    const readers: Folder[] = [];
    for (const [index, hub] of hubs.entries()) readers.push(await startReader(hub, index === 1));

    const rows: Row[] = [];
    for (const args of COMMANDS) {
      const jobs = readers.map(
        ({ cwd, env }) =>
          async () =>
            succeeded(await run([process.execPath, CTX, ...args], { cwd, env }).finished),
      );
      // The first rounds fill the code cache.
      await alternate(3, jobs);
      const isSearch = args[0] === 'search';
      const times = await alternate(quick ? 5 : 31, jobs);
      const [withoutMs = NaN, withMs = NaN] = times.map(({ wallMs, childCpuMs }) => (isSearch ? childCpuMs : wallMs));
      const name = isSearch ? `CPU time of ctx ${args.join(' ')}` : `ctx ${args[0]}`;
      rows.push(
        row(`${name}, no replies`, withoutMs, 'ms'),
        row(`${name}, ${REPLY_COUNT} replies`, withMs, 'ms'),
        row('… ratio', withMs / withoutMs, '', isSearch ? MAX_SEARCH_SLOWDOWN : MAX_SLOWDOWN),
      );
    }
    return rows;
  } finally {
    for (const hub of hubs) await hub.stop();
    removeTempDirs();
  }
};
