/** `ctx hub move`: moves a stopped hub into a database; `ctx hub backup` moves it back. */
import type { Command } from 'commander';
import { HubError } from '../../core/base/errors';
import { pluralize } from '../../core/base/units';
import { assertNotClusterNode } from '../cluster/node-data';
import { requireDatabaseUrl } from '../config/database-url';
import { nodeDisk } from '../data-dir/disk';
import {
  removeDatabaseMarker,
  writeDatabaseMarker,
  readDatabaseMarker,
  assertNotInDatabase,
} from '../data-dir/database-marker';
import { requireIntact } from '../store/integrity/diagnose';
import { readPages } from '../store/log-reader';
import {
  addHubCommand,
  type HubCommandContext,
  ENGINE_URL_FLAG,
  type CommandFlags,
  type CommandRun,
} from './command-helpers';

const CLUSTER =
  'Make a single hub of it first: ctx hub backup <dir>. Then move that one: ctx hub move --data-dir <dir>';

async function requireMovable(dataDir: string, onProgress: (done: number, all: number) => void): Promise<void> {
  const { meta, end } = await requireIntact({ disk: nodeDisk, folder: dataDir, onProgress }, 'Nothing was moved.');
  // The database does not record lost entries, so their sequences would be used again.
  if ((meta.gaps.at(-1)?.last ?? 0) <= end.sequence) return;
  throw new HubError(
    'config',
    'The last entries of this log are on record as lost. Start the hub and publish one, then move it.',
  );
}

async function move(run: CommandRun<CommandFlags<'engineUrlFile'>>): Promise<void> {
  const { io, flags, dataDir } = run;
  const url = requireDatabaseUrl(flags.engineUrlFile, io);
  const { place } = url;
  const moved = await run.locked(async () => {
    await assertNotClusterNode(nodeDisk, dataDir, CLUSTER);
    const before = await readDatabaseMarker(nodeDisk, dataDir);
    // An interrupted move can be repeated.
    if (before !== place) await assertNotInDatabase(nodeDisk, dataDir);
    return run.progress('Moving', `The hub of ${dataDir} was not moved`, async (update) => {
      await requireMovable(dataDir, update);
      const { importHub } = await import('../engine/postgres/import-hub');
      return run
        .opened(async (engine) => {
          const { hubId } = engine;
          const clients = engine.clients.table;
          const head = engine.head();
          // Write the note first: after a crash between the two steps, no hub can start. Otherwise two could.
          await importHub(url, { hubId, head, clients, lines: readPages(engine, { onRead: update }) }, () =>
            writeDatabaseMarker(nodeDisk, dataDir, place),
          );
          return { hub_id: hubId, sequence: head.sequence, clients: clients.records.length, database: place };
        })
        .catch(async (error: unknown) => {
          const isCertain = error instanceof HubError && error.code !== 'unreachable';
          if (isCertain && before === undefined) await removeDatabaseMarker(nodeDisk, dataDir);
          throw error;
        });
    });
  });
  const text = `Moved the hub, up to sequence ${moved.sequence}, and ${pluralize(moved.clients, 'client')} to ${place}\n`;
  run.answer('hub_move', moved, text);
  if (flags.json === true) return;
  io.stderr(`Start it: ctx hub start --engine postgres --engine-url-file <file> --data-dir ${dataDir}\n`);
}

const HELP = `
The way back: ctx hub backup <dir> --engine-url-file <file>

Example:
  $ ctx hub move --data-dir /srv/ctx --engine-url-file /etc/ctx/database.url
`;

export function addMoveCommand(hub: Command, context: HubCommandContext): void {
  const what = 'take a stopped hub into a PostgreSQL database; nobody has to register again';
  addHubCommand(hub, context, 'move', what, HELP, move).option(...ENGINE_URL_FLAG);
}
