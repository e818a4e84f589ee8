/** Version 0.8.0 ignores `is_browser`, so neither a sign-in link nor a browser's session may work there. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { openSession } from '../../core/client/transport/hub-session';
import { sha256Hex } from '../../core/machine/files/sha256';
import { deriveInvitationToken } from '../../core/model/protocol/invitation';
import { formatToken, splitTrust, withTrust } from '../../core/model/protocol/token';
import { deriveLinkRecord } from '../../hub/sign-in/browser-link';
import { whoLeads } from '../support/cluster-clients';
import { freePorts, secretFileIn, startNode } from '../support/cluster-processes';
import { hubCommand } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { removeTempDirs, tempDir } from '../support/processes';
import { unpackReleasedProgram } from '../support/released';
import { redeemLink, requestPage } from '../support/web-ui-client';

describe('browser sign-in and version 0.8.0', () => {
  let hubs: HubProcess[] = [];

  afterEach(async () => {
    await Promise.all(hubs.map((hub) => hub.kill9()));
    removeTempDirs();
  });

  async function restart(
    { stop, dataDir }: HubProcess,
    options: { readonly program?: string } = {},
  ): Promise<HubProcess> {
    await stop();
    const hub = await startHub({ dataDir, ...options });
    hubs = [hub];
    return hub;
  }

  it('grants nothing after a rollback, and works again after the next upgrade', async () => {
    let hub = await startHub();
    hubs = [hub];
    const invite = async (): Promise<string> =>
      (await operate<{ link: string }>(hub, 'invite', 'olga', '--role', 'operator', '--browser')).link;
    const { cookie } = await redeemLink(hub.address, await invite());
    const link = await invite();
    const code = new URL(link).hash.slice(1);

    hub = await restart(hub, { program: unpackReleasedProgram('cfabd05') });
    assert.equal((await requestPage(hub.address, '/v1/page/sign-in', { body: { code, link: code } })).status, 401);
    for (const value of [cookie, cookie.replace('=browser.', '=machine.')])
      assert.equal((await requestPage(hub.address, '/v1/hub', { cookie: value })).status, 401);
    const { id, token_digest } = deriveLinkRecord(code);
    for (const secret of [deriveInvitationToken(code, sha256Hex).secret, token_digest]) {
      const token = withTrust(formatToken({ kind: 'inv', id, secret }), splitTrust(hub.adminToken).trust ?? '');
      await assert.rejects(openSession({ address: hub.address, token }), { code: 'unauthenticated' });
    }
    const { stdout, stderr } = await hubCommand(hub.dataDir, 'invite', 'olga', '--browser');
    assert.match(stderr, /doesn't support sign-in links/);
    assert.equal(stdout, '');

    hub = await restart(hub);
    assert.match((await requestPage(hub.address, '/v1/page/sign-in', { cookie })).text, /"operator":false/);
    assert.equal((await redeemLink(hub.address, link)).status, 200);
  });

  it('creates no link while a cluster has an old node', async () => {
    const folder = tempDir('ctx-cluster');
    const ports = await freePorts(3);
    const common = { secretFile: secretFileIn(folder), peers: ports.map((port) => `127.0.0.1:${port}`) };
    hubs = await Promise.all(
      ports.map((port, index) => {
        const program = index === 0 ? undefined : unpackReleasedProgram('cfabd05');
        return startNode({ ...common, port, program, dataDir: path.join(folder, String(index)) });
      }),
    );
    await whoLeads(hubs.map((hub) => ({ ...hub, hub })));
    const { stdout, stderr } = await hubCommand(path.join(folder, '0'), 'invite', 'lena', '--browser');
    assert.match(stderr, /upgrade/i);
    assert.equal(stdout, '');
  });
});
