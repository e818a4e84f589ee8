/**
 * T14: IDs are scoped to a project, so no project can claim another project's IDs or find out whether they are in use.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { sha256 } from '../../core/machine/files/sha256';
import { deriveId } from '../../core/model/context-files/model';
import { registerClient, startHub, type HubProcess } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { connect, logOf, newProject, succeeded } from '../support/projects';
import { rawSession } from '../support/raw-session';
import { shared } from '../support/shared-entry';

const HEADING = 'Store timestamps in UTC';
const FILE = `# Conventions\n\n- ${HEADING}\n`;

describe('T14: entry IDs are scoped to a project', () => {
  let hub: HubProcess;

  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('a project can share an ID that another project published first', async () => {
    const id = deriveId('shop', 'convention', HEADING, sha256);
    const { token } = await registerClient(hub, 'mallory', 'eve@desk');
    const session = await rawSession(hub.address, token);
    const ask = async (request: number, text: string): Promise<unknown> => {
      const entries = [shared(id, { type: 'convention', content: text })];
      return (await session.ask({ kind: 'publish', request, entries }))['results'];
    };
    assert.deepEqual(await ask(1, 'Taken'), [{ id, sequence: 1, duplicate: false }]);
    const shop = await newProject('shop');
    await connect(shop, hub);
    fs.writeFileSync(path.join(shop.dir, '.context/CONVENTIONS.md'), FILE);
    succeeded(await shop.ctx(['connection', 'publish', '--id', id]));
    const log = logOf(hub).map(({ id: entryId, origin, content }) => [entryId, origin, content]);
    assert.deepEqual(log, [
      [id, 'mallory', 'Taken'],
      [id, 'shop', HEADING],
    ]);
    // The response does not reveal that another project uses the same ID.
    assert.deepEqual(await ask(2, 'Taken'), [{ id, sequence: 1, duplicate: true }]);
    session.ws.close();
  });
});
