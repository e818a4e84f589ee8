/**
 * FM-23: a running hub does not serve corrupt entries. Instead, the hub reports a degraded status, and explains where
 * the corruption is and how to fix it.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import type { HubSession } from '../../../core/client/transport/hub-session';
import type { Cursor } from '../../../core/model/protocol/log-line';
import { expectDown, expectHealth, expectHealthy } from '../../support/hub-health';
import { filledData, hubCommand, logFile, openHub, published } from '../../support/hub-log';
import { removeTempDirs, until } from '../../support/processes';

const ENTRIES = 300;

interface Read {
  readonly ids: readonly string[];
  readonly cursor: Cursor | undefined;
}

async function readAll(session: HubSession, from?: Cursor): Promise<Read> {
  const ids: string[] = [];
  let cursor = from;
  for (let more = true; more;) {
    const page = await session.syncPage({ cursor });
    ids.push(...page.entries.map(({ id }) => id));
    ({ cursor, more } = page);
  }
  return { ids, cursor };
}

/** Listens until the entry with the given ID arrives. */
async function listened(session: HubSession, last: string): Promise<readonly string[]> {
  const ids: string[] = [];
  await session.listen(undefined, undefined, ({ entries }) => {
    ids.push(...entries.map(({ id }) => id));
    return Promise.resolve();
  });
  await until(`${last} has come`, () => ids.includes(last));
  return ids;
}

describe('FM-23: corruption while the hub is running', () => {
  after(removeTempDirs);

  it('withholds only the corrupt entry until it is repaired, and reports degraded in healthz and status', async () => {
    const dataDir = await filledData(ENTRIES);
    const { hub, session } = await openHub('beta', dataDir);
    await expectHealthy(hub);

    const put = (letter: string): void => {
      const file = fs.openSync(logFile(dataDir), 'r+');
      fs.writeSync(file, letter, fs.readFileSync(logFile(dataDir)).indexOf('itle of e-100\\n') - 1);
      fs.closeSync(file);
    };
    put('X');

    const others = Array.from({ length: ENTRIES }, (_, at) => `e-${at + 1}`).filter((id) => id !== 'e-100');
    const { ids, cursor } = await readAll(session);
    assert.deepEqual(ids, others);
    const [stored] = await session.publish([published('new')]);
    assert.deepEqual(stored, { id: 'new', sequence: ENTRIES + 1, duplicate: false });
    assert.deepEqual((await readAll(session, cursor)).ids, ['new']);
    assert.deepEqual(await listened(session, 'new'), [...others, 'new']);
    await expectHealth(hub, { alerts: ['log_damaged'], ready: true });
    const status = await hubCommand(dataDir, 'status', '--exit-code');
    assert.equal(status.code, 1);
    assert.match(status.stdout, /Problem: +.*entries\.jsonl is corrupt \(lines \d+ to \d+ at bytes.*ctx hub repair/);
    await session.close();
    assert.equal((await hub.stop()).code, 0);
    const refused = await hubCommand(dataDir, 'start', '--port', '0');
    assert.deepEqual([refused.code, /line 100 at byte \d+/.test(refused.stderr)], [65, true]);
    await expectDown(hub);

    put('T');
    const repaired = await openHub('beta', dataDir);
    await assert.rejects(readAll(repaired.session, cursor), { code: 'diverged' }, 'then it reads again');
    assert.ok((await readAll(repaired.session)).ids.includes('e-100'));
    await repaired.session.close();
    await expectHealthy(repaired.hub);
    await repaired.hub.stop();
  });
});
