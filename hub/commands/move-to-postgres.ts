/** `ctx hub move`: migrates a stopped hub to PostgreSQL. `ctx hub backup` migrates it back. */

import type { Command } from 'commander';
import { HubError } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { pluralize } from '../../core/base/units';
import { assertNotClusterNode } from '../cluster/node-data';
import { requireDatabaseUrl } from '../config/database-url';
import {
  removeDatabaseMarker,
  writeDatabaseMarker,
  readDatabaseMarker,
  assertNotInDatabase,
} from '../data-dir/database-marker';
import { nodeDisk } from '../data-dir/disk';
import { requireIntact } from '../store/integrity/diagnose';
import { readPages } from '../store/log-reader';
import {
  addHubCommand,
  type HubCommandContext,
  ENGINE_URL_FLAG,
  type CommandFlags,
  type CommandRun,
} from './command-helpers';

const CLUSTER_ADVICE =
  'First convert it to a single-node hub: ctx hub backup <dir>. Then move the backup: ctx hub move --data-dir <dir>';

async function requireMovable(
  dataDir: string,
  onProgress: (doneBytes: number, totalBytes: number) => void,
): Promise<void> {
  const { meta, end } = await requireIntact({ disk: nodeDisk, folder: dataDir, onProgress }, 'Nothing was moved.');
  // If entries are missing from the end of the log, the database can't record the gap and would reuse their sequence
  // numbers.
  if ((meta.gaps.at(-1)?.last ?? 0) <= end.sequence) return;
  throw new HubError(
    'config',
    'The last entries in this log are recorded as lost. Start the hub, share one entry, then try again.',
  );
}

async function moveHub(run: CommandRun<CommandFlags<'engineUrlFile'>>): Promise<void> {
  const { io, flags, dataDir } = run;
  const url = requireDatabaseUrl(flags.engineUrlFile, io);
  const { location } = url;

  const result = await run.withLock(async () => {
    await assertNotClusterNode(nodeDisk, dataDir, CLUSTER_ADVICE);
    const previousMarker = await readDatabaseMarker(nodeDisk, dataDir);
    // It's safe to run the command again after an interrupted move.
    if (previousMarker !== location) await assertNotInDatabase(nodeDisk, dataDir);

    return run.withProgress('Moving', `The hub in ${dataDir} was not moved`, async (update) => {
      await requireMovable(dataDir, update);
      const { importHub } = await import('../engine/postgres/import-hub');
      return run
        .withEngine(async (engine) => {
          // Only this directory has the audit log, and another hub may be the first to start on the database.
          await run.recover(engine);
          const { hubId } = engine;
          const clients = engine.clients.table;
          const head = engine.head();
          // Write the marker before committing. If the process crashes between the two steps, neither copy of the hub
          // can start, which is safer than allowing both to start.
          await importHub(
            url,
            { hubId, head, clients, positions: engine.positions.scan(), lines: readPages(engine, { onRead: update }) },
            () => writeDatabaseMarker(nodeDisk, dataDir, location),
          );
          return { hub_id: hubId, sequence: head.sequence, clients: clients.records.length, database: location };
        })
        .catch(async (error: unknown) => {
          const isDefiniteFailure = error instanceof HubError && error.code !== 'unreachable';
          if (isDefiniteFailure && previousMarker === undefined) await removeDatabaseMarker(nodeDisk, dataDir);
          throw error;
        });
    });
  });

  const text = `Moved the hub, up to sequence ${result.sequence}, and ${pluralize(result.clients, 'client')} to ${location}\n`;
  run.printResult('hub_move', result, text);
  if (flags.json === true) return;
  io.stderr(`Start it: ctx hub start --engine postgres --engine-url-file <file> --data-dir ${shellQuote(dataDir)}\n`);
}

const HELP = `
Clients don't have to register again. To migrate back to files, run
"ctx hub backup <dir> --engine-url-file <file>". A hub that comes from a backup
lets nobody in until you run "ctx hub confirm-access".

Example:
  $ ctx hub move --data-dir /srv/ctx --engine-url-file /etc/ctx/database.url
`;

export function addMoveCommand(hub: Command, context: HubCommandContext): void {
  addHubCommand(hub, context, 'move', 'Migrate a stopped hub to PostgreSQL', HELP, moveHub).option(...ENGINE_URL_FLAG);
}
