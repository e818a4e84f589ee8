/** Runs the conformance suite on the PostgreSQL engine, with a real server that is killed during the tests. */

import { type LabHub, linesIn, openLabHub } from '../../support/postgres-lab';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { removeTempDirs } from '../../support/processes';
import { engineConformance } from '../conformance/engine/engine-conformance';
import type { EngineLab } from '../conformance/engine/engine-lab';

describe('the PostgreSQL engine (not run where there is no PostgreSQL: install the package postgresql)', () => {
  let server: PostgresServer;
  let labs = 0;

  before(async function () {
    if (!isPostgresHere) this.skip();
    server = await PostgresServer.start();
  });
  after(async () => {
    await (server as PostgresServer | undefined)?.stop();
    removeTempDirs();
  });

  function lab(): EngineLab {
    const schema = `lab_${labs++}`;
    const hubs: LabHub[] = [];
    let crashes = 0;
    return {
      open: async () => {
        const hub = await openLabHub(server, schema);
        hubs.push(hub);
        return hub.engine;
      },
      crash: async () => {
        // Usually only the process crashes. Every third crash takes down the whole machine, including the database.
        const isMachine = ++crashes % 3 === 0;
        if (isMachine) await server.kill9();
        await hubs.at(-1)?.proxy.close();
        if (isMachine) await server.restart();
      },
      logs: async () => [{ node: 'database', lines: await linesIn(server, schema) }],
      faults: {
        // Simulates the error that the server raises when it cannot extend the table.
        fillDisk: async () => {
          await server.ask(`create function ${schema}.full() returns trigger language plpgsql as
            $$ begin raise exception 'could not extend file: No space left on device' using errcode = '53100'; end $$;
            create trigger full_disk before insert on ${schema}.entries execute function ${schema}.full()`);
        },
        freeSpace: async () => {
          await server.ask(`drop trigger full_disk on ${schema}.entries`);
        },
      },
      dispose: async () => {
        for (const { engine, proxy } of hubs) {
          void engine.close();
          await proxy.close().catch(() => undefined);
        }
      },
    };
  }

  engineConformance('PostgreSQL', () => Promise.resolve(lab()));
});
