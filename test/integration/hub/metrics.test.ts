/** The metrics that a monitoring system reads from `/metrics`. */

import assert from 'node:assert/strict';
import { openSession } from '../../../core/client/transport/hub-session';
import { makeAuthority, makePair } from '../../support/certificates';
import { freePorts, secretFileIn } from '../../support/cluster-processes';
import { published } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { removeTempDirs, tempDir } from '../../support/processes';

async function metricsOf({ port, adminToken }: HubProcess): Promise<Map<string, number>> {
  const answer = await fetch(`http://127.0.0.1:${port}/metrics`, {
    headers: { authorization: `Bearer ${adminToken}` },
  });
  assert.equal(answer.status, 200);
  const body = await answer.text();
  return new Map([...body.matchAll(/^ctx_hub_(\w+) (\S+)$/gm)].map(([, name = '', value]) => [name, Number(value)]));
}

describe('/metrics', () => {
  after(removeTempDirs);

  it('reports publish latency, free disk space and certificate expiry', async () => {
    const folder = tempDir();
    const pair = await makePair(folder, 'hub', { authority: await makeAuthority(folder, 'ours') });
    const hub = await startHub({ args: ['--tls-cert', pair.certFile, '--tls-key', pair.keyFile] });
    const metrics = await metricsOf(hub);
    assert.equal(metrics.get('leader'), 1);
    assert.equal(metrics.get('publish_seconds_count'), 0);
    assert.ok((metrics.get('disk_free_bytes') ?? 0) > 0);
    assert.ok((metrics.get('certificate_expires_timestamp_seconds') ?? 0) > Date.now() / 1_000 + 86_400);
    await hub.stop();
  });

  it("reports a node's term, lag and durable write latency", async () => {
    const [port = 0] = await freePorts(1);
    const address = `127.0.0.1:${port}`;
    const secret = secretFileIn(tempDir());
    const hub = await startHub({
      args: ['--port', String(port), '--advertise', address, '--peers', address, '--cluster-secret-file', secret],
    });
    const { token } = await registerClient(hub, 'alpha');
    const session = await openSession({ address: hub.address, token });
    await session.publish([published('e-1')]);
    session.terminate();
    const metrics = await metricsOf(hub);
    assert.ok((metrics.get('raft_term') ?? 0) > 0);
    assert.equal(metrics.get('lag_entries'), 0);
    assert.ok((metrics.get('sync_seconds') ?? 0) > 0);
    assert.equal(metrics.get('publish_seconds_count'), 1);
    await hub.stop();
  });
});
