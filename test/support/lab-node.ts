/** An in-process cluster node that has a peer port and a disk that can be made to fail. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { openRaftEngine, type RaftEngineOptions } from '../../hub/cluster/open';
import { isPeerPath } from '../../hub/cluster/peers/peer-server';
import { nodeDisk } from '../../hub/data-dir/disk';
import type { LogEngine } from '../../hub/engine/log-engine';
import { addTls } from '../../hub/network/tls-certificate';
import { faultyDisk, type FaultyDisk } from '../integration/conformance/engine/faulty-disk';
import { TEST_KEY } from './certificates';

export type OpenedRaftEngine = Awaited<ReturnType<typeof openRaftEngine>>;

const SECRET = '5ec2e7'.repeat(10);

export class LabNode {
  readonly folder: string;
  readonly faults: FaultyDisk = faultyDisk(nodeDisk);
  opened: OpenedRaftEngine | undefined;
  private server: http.Server | undefined;

  constructor(
    parent: string,
    readonly port: number,
  ) {
    this.folder = path.join(parent, `node-${port}`);
    fs.mkdirSync(this.folder, { mode: 0o700 });
  }

  get address(): string {
    return `127.0.0.1:${this.port}`;
  }

  get engine(): LogEngine {
    assert.ok(this.opened !== undefined, 'it is open');
    return this.opened.engine;
  }

  log(): string {
    return fs.readFileSync(path.join(this.folder, 'entries.jsonl'), 'utf8');
  }

  /**
   * Starts the node.
   * @param more `commandVersion` is the version that the node claims to have, `signal` cancels a
   * first start, and `disk` replaces the disk
   */
  async open(
    peers: readonly string[],
    more: Partial<Pick<RaftEngineOptions, 'commandVersion' | 'signal' | 'disk' | 'warn'>> = {},
  ): Promise<OpenedRaftEngine> {
    const opened = await openRaftEngine({
      folder: this.folder,
      disk: this.faults.disk,
      host: '127.0.0.1',
      port: this.port,
      version: 'lab',
      config: { advertise: this.address, peers, secret: SECRET, keepEntries: 5, maxAuthAgeMs: 600_000 },
      key: () => TEST_KEY,
      replaceKey: () => Promise.resolve(),
      warn: () => undefined,
      // A real process would exit at this point. An in-process node just stops responding.
      crash: () => undefined,
      signal: new AbortController().signal,
      ...more,
    });
    this.opened = opened;
    this.server = http.createServer();
    addTls(this.server, TEST_KEY);
    this.server.on('upgrade', (request, stream, head) => {
      if (isPeerPath(request.url)) opened.cluster.peerServer.upgrade(request, stream, head, () => undefined);
      else stream.destroy();
    });
    await new Promise<void>((resolve) => this.server?.listen(this.port, '127.0.0.1', resolve));
    return opened;
  }

  async close(): Promise<void> {
    await this.opened?.engine.close().catch(() => undefined);
    this.opened = undefined;
    const { server } = this;
    this.server = undefined;
    server?.closeAllConnections();
    if (server?.listening === true) await new Promise((resolve) => server.close(resolve));
  }
}
