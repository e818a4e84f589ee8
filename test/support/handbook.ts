/** A small handbook that a hub mirrors. Git is told to fetch its code host's address from a folder. */

import path from 'node:path';
import { hubCommand } from './hub-log';
import { type HubProcess, startHub } from './hub-process';
import { succeeded } from './projects';
import { createRepository, formatAdr } from './record-repository';

export const HANDBOOK_URL = 'https://gitlab.example/acme/shop';
export const HANDBOOK_FILES = `${HANDBOOK_URL}/-/blob/main/`;

const FILLER = 'Check the dashboard.\n\n'.repeat(60);

const FILES = {
  'README.md': '# Shop\n\nIn an emergency, follow [the incident process](/ops/incidents/).',
  'docs/index.md': '# Overview\n\nWelcome.',
  'docs/ops/index.md': '# Overview\n\nOperations.',
  'docs/ops/incidents.md': [
    `# Incidents\n\n${FILLER}## Page the lead\n\nCall the number in [[On call#Night shifts|the rota]].`,
    `## Write it down\n\n${FILLER}Read [why we queue](../../adr/0001-queue/#decision), or ADR-1.`,
    '[Salaries](../../hr/pay.md) [Keys](keys.md) [Gone](gone.md) ![Chart](chart.png)',
  ].join('\n\n'),
  'docs/ops/on-call.md': `# On call\n\n${FILLER}## Night shifts\n\nThey start at ten.\n\n## Swaps\n\n${FILLER}`,
  'docs/ops/keys.md': `# Keys\n\ntoken = ghp_${'a1B2c3D4e5F6'.repeat(3)}\n`,
  'docs/adr/0001-queue.md': formatAdr(
    '1. Use a queue',
    'Accepted',
    `See [the rota](../ops/on-call.html).\n\n${FILLER}`,
  ).replace('The old way is slow.', FILLER),
  'hr/pay.md': '# Pay\n\nPrivate.',
};

export async function startHandbookHub(files: Readonly<Record<string, string>> = {}) {
  const repository = createRepository({ ...FILES, ...files });
  const env = {
    GIT_CONFIG_COUNT: '1',
    GIT_CONFIG_KEY_0: `url.${path.dirname(repository.dir)}/.insteadOf`,
    GIT_CONFIG_VALUE_0: 'git@gitlab.example:acme/',
  };
  const hub: HubProcess = await startHub({ args: ['--no-rate-limit'], env });
  // The held guide makes the command report a problem.
  await hubCommand(hub.dataDir, 'mirror', 'git@gitlab.example:acme/shop', '--guides', '--yes');
  succeeded(await hubCommand(hub.dataDir, 'status'));
  return { hub, repository };
}
