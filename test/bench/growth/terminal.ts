/** The features in a terminal. A command's CPU time includes that of Git. */

import fs from 'node:fs';
import path from 'node:path';
import { run } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { type Folder, startProject } from '../../support/team';
import { MEMORY_METER, readChildCpuMs } from '../command-cost';
import { CTX } from '../hub';
import { type Cost, type Costs, measure, measureRounds, NO_CLIENT } from './meter';
import { receiveProposal, shareAgreedProposal } from './proposals';
import { type Team, texts } from './team';

async function measureCommand(team: Team, { cwd, env }: Folder, ...args: readonly string[]): Promise<Cost> {
  const meter = path.join(cwd, '../meter.cjs');
  fs.writeFileSync(meter, MEMORY_METER);
  let clientMib = NaN;
  const cpuBefore = readChildCpuMs();
  const cost = await measure(team, NO_CLIENT, async () => {
    const { stderr } = succeeded(await run([process.execPath, '-r', meter, CTX, ...args], { cwd, env }).finished);
    clientMib = Number(/VmHWM:\s*(\d+)/.exec(stderr)?.[1]) / 1024;
  });
  return { ...cost, clientMs: readChildCpuMs() - cpuBefore, clientMib };
}

export const measureFirstSync = (team: Team): Promise<Cost> => measureCommand(team, team.shop, 'sync');

export async function measureTerminal(team: Team, rounds: number): Promise<Costs> {
  // A project with a narrow subscription asks the hub what is for its user.
  const kiosk = await startProject(team.shop, 'kiosk');
  await kiosk.print('connection', 'register', '--from', 'project-1', '--no-input');
  await kiosk.print('sync');

  const ctx = (...args: readonly string[]): Promise<Cost> => measureCommand(team, team.shop, ...args);
  const busyNumber = String(team.busyEntry.sequence);
  return measureRounds(rounds, {
    share: (round) => ctx('add', 'decision', `Renew certificate ${round} early`, '-m', 'One has expired.', '--share'),
    'feed and For you': () => ctx('feed'),
    'feed and For you, narrow subscription': () => measureCommand(team, kiosk, 'feed'),
    show: () => ctx('show', busyNumber),
    search: (round) => ctx('search', texts.askedAt(round).question),
    reply: (round) => ctx('reply', busyNumber, `We tried that in release ${round}.`),
    status: () => ctx('status'),
  });
}

export function measureDecidingInTerminal(team: Team, rounds: number): Promise<Costs> {
  const ctx = (...args: readonly string[]): Promise<Cost> => measureCommand(team, team.shop, ...args);
  return measureRounds(rounds, {
    agree: async (round) => {
      const { number } = await receiveProposal(team, `Add carrier ${round}`, round);
      await team.shop.print('sync');
      return ctx('reply', String(number), '--agree');
    },
    accept: async (round) => {
      const { number } = await shareAgreedProposal(team, `Move warehouse ${round}`, round);
      return ctx('accept', String(number), '-m', 'In March.');
    },
    'my tasks': () => ctx('task', 'list', '--mine'),
  });
}
