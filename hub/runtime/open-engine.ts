/** Opens the configured engine: single node, Raft cluster or PostgreSQL. */

import { assertNotClusterNode } from '../cluster/node-data';
import { type ClusterNode, openRaftEngine, type RaftEngineOptions } from '../cluster/open';
import type { HubConfig } from '../config/config';
import { writeDatabaseMarker, assertNotInDatabase, assertNoLocalEntries } from '../data-dir/database-marker';
import { nodeDisk } from '../data-dir/disk';
import type { DiskReserve } from '../data-dir/disk-reserve';
import { openNodeId } from '../data-dir/node-id';
import { openFileEngine } from '../engine/file-engine';
import { HiddenEntries } from '../engine/hidden-entries';
import { eraseInLeftoverLogs } from '../engine/leftover-logs';
import type { LogEngine } from '../engine/log-engine';

type Options = Omit<RaftEngineOptions, 'disk' | 'folder' | 'config' | 'host' | 'port'> & {
  readonly config: HubConfig;
  readonly reserve: DiskReserve;
};

export interface OpenedEngine {
  readonly engine: LogEngine;
  /** The cluster node. Undefined unless the hub is part of a cluster. */
  readonly cluster?: ClusterNode;
  readonly hiddenEntries: HiddenEntries;
}

export async function openEngine(options: Options): Promise<OpenedEngine> {
  const backend = await openConfiguredEngine(options);
  return { ...backend, hiddenEntries: await HiddenEntries.follow(backend.engine) };
}

async function openConfiguredEngine(options: Options): Promise<Omit<OpenedEngine, 'hiddenEntries'>> {
  const { dataDir, cluster, database, advertise, host, port } = options.config;
  if (database !== undefined) {
    await assertNoLocalEntries(nodeDisk, dataDir);
    // Import lazily, because the module is large and only PostgreSQL hubs need it.
    const { openPostgresEngine } = await import('../engine/postgres/open');
    const localNode = { id: await openNodeId(nodeDisk, dataDir), version: options.version, address: advertise };
    const engine = await openPostgresEngine({ ...options, ...database, localNode });
    await writeDatabaseMarker(nodeDisk, dataDir, database.url.location);
    return { engine: await eraseInLeftoverLogs(engine, dataDir, options.warn) };
  }
  await assertNotInDatabase(nodeDisk, dataDir);
  if (cluster !== undefined) {
    return openRaftEngine({ ...options, disk: nodeDisk, folder: dataDir, config: cluster, host, port });
  }
  await assertNotClusterNode(nodeDisk, dataDir, 'Start it with --cluster-secret-file <file>, as before.');
  const engine = await openFileEngine({ ...options, folder: dataDir });
  return { engine: advertise === undefined ? engine : { ...engine, addresses: () => [advertise] } };
}
