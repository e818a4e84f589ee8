/**
 * A team hub that appears to be on another machine. Tests can share entries from other projects and read the hub's log.
 */

import fs from 'node:fs';
import path from 'node:path';
import { v7 as uuid } from 'uuid';
import * as z from 'zod';
import { MAX_BATCH_ENTRIES } from '../../../../core/base/limits';
import { openSession } from '../../../../core/client/transport/hub-session';
import type { EntryType } from '../../../../core/model/entry/entry';
import { registerClient, startHub, type HubProcess } from '../../../support/hub-process';

const line = z.looseObject({ id: z.string(), type: z.string(), origin: z.string(), content: z.string() });

/** Registers a project and shares the given entries from that project. */
export async function shareAs(
  hub: HubProcess,
  project: string,
  entries: readonly { readonly type: EntryType; readonly content: string }[],
): Promise<void> {
  const { token } = await registerClient(hub, project);
  const session = await openSession({ address: hub.address, token });
  const timestamp = new Date().toISOString();
  for (let at = 0; at < entries.length; at += MAX_BATCH_ENTRIES) {
    await session.publish(
      entries.slice(at, at + MAX_BATCH_ENTRIES).map((entry) => ({ id: uuid(), timestamp, ...entry })),
    );
  }
  await session.close();
}

export interface TeamHub {
  readonly process: HubProcess;
  /** The address as a user would type it: `127.0.0.2:PORT`. */
  readonly typed: string;
  /** Shares one entry for each title, in order, as project `gamma`. */
  readonly share: (type: EntryType, ...titles: readonly string[]) => Promise<void>;
  readonly log: () => readonly z.infer<typeof line>[];
  readonly stop: () => Promise<void>;
  /** Restarts the hub with the same port and data. */
  readonly startAgain: () => Promise<void>;
}

const HOST = ['--host', '127.0.0.2'];

export async function startTeamHub(): Promise<TeamHub> {
  let hub = await startHub({ args: HOST });
  const { port, dataDir } = hub;
  const { token } = await registerClient(hub, 'gamma');
  return {
    get process() {
      return hub;
    },
    typed: hub.address,
    share: async (type, ...titles) => {
      const session = await openSession({ address: hub.address, token });
      const timestamp = new Date().toISOString();
      await session.publish(titles.map((content) => ({ id: uuid(), type, content, timestamp })));
      await session.close();
    },
    log: () =>
      fs
        .readFileSync(path.join(dataDir, 'entries.jsonl'), 'utf8')
        .split('\n')
        .filter((text) => text !== '')
        .map((text) => line.parse(JSON.parse(text))),
    stop: async () => {
      await hub.stop();
    },
    startAgain: async () => {
      hub = await startHub({ dataDir, args: [...HOST, '--port', String(port)] });
    },
  };
}
