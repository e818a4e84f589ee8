/** Opens the engine of a single hub, of a node of a cluster, or of a hub over a database. */
import { assertNotClusterNode } from '../cluster/node-data';
import { type ClusterNode, openRaftEngine, type RaftEngineOptions } from '../cluster/open';
import type { HubConfig } from '../config/config';
import { nodeDisk } from '../data-dir/disk';
import { writeDatabaseMarker, assertNotInDatabase, assertNoLocalEntries } from '../data-dir/database-marker';
import type { DiskReserve } from '../data-dir/disk-reserve';
import { HiddenEntries } from '../engine/hidden-entries';
import type { LogEngine } from '../engine/log-engine';
import { openFileEngine } from '../engine/file-engine';

type Options = Omit<RaftEngineOptions, 'disk' | 'folder' | 'config' | 'host' | 'port'> & {
  readonly config: HubConfig;
  readonly reserve: DiskReserve;
};

export interface OpenedEngine {
  readonly engine: LogEngine;
  /** Undefined for a single hub. */
  readonly cluster?: ClusterNode;
  readonly hidden: HiddenEntries;
}

export async function openEngine(options: Options): Promise<OpenedEngine> {
  const parts = await openParts(options);
  return { ...parts, hidden: await HiddenEntries.follow(parts.engine) };
}

async function openParts(options: Options): Promise<Omit<OpenedEngine, 'hidden'>> {
  const { dataDir, cluster, database, advertise, host, port } = options.config;
  if (database !== undefined) {
    await assertNoLocalEntries(nodeDisk, dataDir);
    // Loaded only here, because it is large and hubs without a database do not need it.
    const { openPostgresEngine } = await import('../engine/postgres/open');
    const own = { version: options.version, address: advertise };
    const engine = await openPostgresEngine({ ...options, ...database, own });
    await writeDatabaseMarker(nodeDisk, dataDir, database.url.place);
    return { engine };
  }
  await assertNotInDatabase(nodeDisk, dataDir);
  if (cluster !== undefined) {
    return openRaftEngine({ ...options, disk: nodeDisk, folder: dataDir, config: cluster, host, port });
  }
  await assertNotClusterNode(nodeDisk, dataDir, 'Start it with --cluster-secret-file <file>, as before.');
  const engine = await openFileEngine({ ...options, folder: dataDir });
  return { engine: advertise === undefined ? engine : { ...engine, addresses: () => [advertise] } };
}
