/**
 * FM-19, client side: a client that knows the address of only one live node can share and listen through that node. If
 * the node dies, the client finds the other nodes.
 */

import assert from 'node:assert/strict';
import { whoLeads } from '../../support/cluster-clients';
import { sharedCluster } from '../../support/cluster-processes';
import { logEntries } from '../../support/hub-log';
import { until } from '../../support/processes';
import { connect, DECISION_FIELDS, mirroredIds, newProject, succeeded, type CliProject } from '../../support/projects';

describe('FM-19: cluster discovery from one address', () => {
  const cluster = sharedCluster(3);

  async function share(project: CliProject, id: string): Promise<void> {
    const add = ['add', 'decision', `Title of ${id}`, ...DECISION_FIELDS, '--id', id, '--share'];
    succeeded(await project.ctx(add));
  }

  it('any node accepts and streams entries, and a listener fails over without gaps or duplicates', async () => {
    const leader = await whoLeads(cluster.nodes);
    const followers = cluster.nodes.filter((node) => node !== leader);
    const [first, second] = followers;
    assert.ok(first !== undefined && second !== undefined);
    // This user knows only one address, and uses it to register, share and listen.
    const reader = await newProject('reader');
    await connect(reader, first.hub);
    const listener = reader.start(['connection', 'listen']);
    await listener.says(/up to date/, 30_000);
    const shared: string[] = [];
    for (const [at, node] of cluster.nodes.entries()) {
      const writer = await newProject(`writer-${at}`);
      await connect(writer, node.hub);
      await share(writer, `at-${at}`);
      shared.push(`at-${at}`);
    }
    await until('the listener has all', () => mirroredIds(reader).join() === shared.join(), 30_000);

    await first.hub.kill9();
    const late = await newProject('late');
    await connect(late, second.hub);
    await share(late, 'afterwards');
    await until(
      'it goes on at another node',
      () => mirroredIds(reader).join() === [...shared, 'afterwards'].join(),
      60_000,
    );
    // The reader also shares its own entries through the one node that it knows.
    await share(reader, 'of-the-reader');
    assert.ok(logEntries(leader.dataDir).some(({ id }) => id === 'of-the-reader'));
    listener.process.kill('SIGTERM');
    assert.equal((await listener.finished).code, 0, listener.stderr());
  });
});
