/** `ctx hub move`: moves a stopped hub into a database; `ctx hub backup` moves it back. */
import type { Command } from 'commander';
import { HubError } from '../../core/base/errors';
import { plural } from '../../core/base/units';
import { refuseNode } from '../cluster/node-data';
import { requireDatabaseUrl } from '../config/database-url';
import { nodeDisk } from '../data-dir/disk';
import { forgetDatabase, noteInDatabase, placeOf, refuseInDatabase } from '../data-dir/database-marker';
import { requireSound } from '../store/integrity/diagnose';
import { pagesOf } from '../store/log-reader';
import { addCommand, type CommandContext, ENGINE_URL_FLAG, type Flags, type Run } from './command-helpers';

const CLUSTER =
  'Make a single hub of it first: ctx hub backup <dir>. Then move that one: ctx hub move --data-dir <dir>';

async function requireMovable(dataDir: string, onProgress: (done: number, all: number) => void): Promise<void> {
  const { meta, end } = await requireSound({ disk: nodeDisk, folder: dataDir, onProgress }, 'Nothing was moved.');
  // The database does not record lost entries, so their sequences would be used again.
  if ((meta.gaps.at(-1)?.last ?? 0) <= end.sequence) return;
  throw new HubError(
    'config',
    'The last entries of this log are on record as lost. Start the hub and publish one, then move it.',
  );
}

async function move(run: Run<Flags<'engineUrlFile'>>): Promise<void> {
  const { io, flags, dataDir } = run;
  const url = requireDatabaseUrl(flags.engineUrlFile, io);
  const { place } = url;
  const moved = await run.locked(async () => {
    await refuseNode(nodeDisk, dataDir, CLUSTER);
    const before = await placeOf(nodeDisk, dataDir);
    // An interrupted move can be repeated.
    if (before !== place) await refuseInDatabase(nodeDisk, dataDir);
    return run.progress('Moving', `The hub of ${dataDir} was not moved`, async (update) => {
      await requireMovable(dataDir, update);
      const { moveIn } = await import('../engine/postgres/import-hub');
      return run
        .opened(async (engine) => {
          const { hubId } = engine;
          const clients = engine.clients.table;
          const head = engine.head();
          // Write the note first: after a crash between the two steps, no hub can start. Otherwise two could.
          await moveIn(url, { hubId, head, clients, lines: pagesOf(engine, { onRead: update }) }, () =>
            noteInDatabase(nodeDisk, dataDir, place),
          );
          return { hub_id: hubId, sequence: head.sequence, clients: clients.records.length, database: place };
        })
        .catch(async (error: unknown) => {
          const isCertain = error instanceof HubError && error.code !== 'unreachable';
          if (isCertain && before === undefined) await forgetDatabase(nodeDisk, dataDir);
          throw error;
        });
    });
  });
  const text = `Moved the hub, up to sequence ${moved.sequence}, and ${plural(moved.clients, 'client')} to ${place}\n`;
  run.answer('hub_move', moved, text);
  if (flags.json === true) return;
  io.stderr(`Start it: ctx hub start --engine postgres --engine-url-file <file> --data-dir ${dataDir}\n`);
}

const HELP = `
The way back: ctx hub backup <dir> --engine-url-file <file>

Example:
  $ ctx hub move --data-dir /srv/ctx --engine-url-file /etc/ctx/database.url
`;

export function addMoveCommand(hub: Command, context: CommandContext): void {
  const what = 'take a stopped hub into a PostgreSQL database; nobody has to register again';
  addCommand(hub, context, 'move', what, HELP, move).option(...ENGINE_URL_FLAG);
}
