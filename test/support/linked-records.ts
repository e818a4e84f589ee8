/** A project with two imported decision records that link to each other, to an image and to files that aren't its own. */

import fs from 'node:fs';
import path from 'node:path';
import { writeProjectFile } from './followed-rules';
import { git } from './git';
import type { HubProcess } from './hub-process';
import { type CliProject, connect, succeeded } from './projects';

const toRecord = (title: string, decision: string): string =>
  `# ${title}\n\n## Status\n\nAccepted\n\n## Context\n\nOrders were lost.\n\n## Decision\n\n${decision}\n`;

const RETRY_DECISION = `Retry three times, using [the earlier design](0001-queue.md) and [a backoff][backoff].

![Retry flow](flow.svg)

See [the worker](../../src/worker.go), [the key](../../src/key.txt), [a terminal](command:workbench.action.terminal.new)
and ![a pixel](https://tracker.example/pixel.png).

## Consequences

Orders arrive late. See \`src/queue.go\`.

[backoff]: https://docs.example.org/backoff`;

export const FILES_URL = 'https://github.com/example-org/orders/blob/HEAD/';

/** Shares "Queue every order" as #1, and "Retry failed orders" as #2. `src/key.txt` is a link out of the project. */
export async function shareLinkedRecords(project: CliProject, hub: HubProcess): Promise<void> {
  writeProjectFile(project, 'docs/adr/0001-queue.md', toRecord('1. Queue every order', 'Orders go through a queue.'));
  writeProjectFile(project, 'docs/adr/0002-retry.md', toRecord('2. Retry failed orders', RETRY_DECISION));
  writeProjectFile(project, 'docs/adr/flow.svg', '<svg xmlns="http://www.w3.org/2000/svg"/>');
  writeProjectFile(project, 'src/worker.go', 'package worker\n\nfunc Retry() {}\n');
  writeProjectFile(project, 'src/queue.go', 'package worker\n');
  fs.writeFileSync(path.join(project.dir, '../key.txt'), 'private');
  if (process.platform !== 'win32') fs.symlinkSync('../../key.txt', path.join(project.dir, 'src/key.txt'));
  git(project, 'init', '-q');
  git(project, 'remote', 'add', 'origin', 'https://ada:secret@github.com/example-org/orders.git');
  succeeded(await project.ctx(['init', '--one-file-per-type']));
  await connect(project, hub);
  for (const file of ['0001-queue', '0002-retry'])
    succeeded(await project.ctx(['import', `docs/adr/${file}.md`, '--share']));
}

/** Replaces a phrase in the project's decisions, and shares the new version. */
export async function shareEdit(project: CliProject, phrase: string, newPhrase: string): Promise<void> {
  const file = path.join(project.dir, '.context/DECISIONS.md');
  fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(phrase, newPhrase));
  succeeded(await project.ctx(['share', '--changed']));
}
