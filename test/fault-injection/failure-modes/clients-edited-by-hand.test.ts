/**
 * FM-47, single node: manual changes to clients.json take effect the next time the hub starts, and the hub reports
 * them. FM-45: clients.json contains no tokens.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../core/client/transport/hub-session';
import { expectHealthy } from '../../support/hub-health';
import { hubCommand, readJson } from '../../support/hub-log';
import { registerClient, startHub, type HubProcess, type RegisteredClient } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';

interface ClientsFile {
  clients: { id: string; project: string; revoked_at?: string; token_digest: string }[];
}

const clientsFile = (dataDir: string): string => path.join(dataDir, 'clients.json');

function edit(dataDir: string, change: (file: ClientsFile) => void): void {
  const file = readJson(clientsFile(dataDir)) as unknown as ClientsFile;
  change(file);
  fs.writeFileSync(clientsFile(dataDir), JSON.stringify(file));
}

async function works(hub: HubProcess, { token }: RegisteredClient): Promise<boolean> {
  try {
    await (await openSession({ address: hub.address, token })).close();
    return true;
  } catch {
    return false;
  }
}

describe('FM-47: clients.json edited by hand', () => {
  after(removeTempDirs);

  async function three(): Promise<{
    dataDir: string;
    clients: readonly [RegisteredClient, RegisteredClient, RegisteredClient];
  }> {
    const hub = await startHub();
    const clients = [
      await registerClient(hub, 'alpha'),
      await registerClient(hub, 'beta'),
      await registerClient(hub, 'gamma'),
    ] as const;
    await hub.stop();
    return { dataDir: hub.dataDir, clients };
  }

  it('locks out only the removed client, and logs it once', async () => {
    const { dataDir, clients } = await three();
    edit(dataDir, (file) => (file.clients = file.clients.filter((client) => client.project !== 'beta')));
    const hub = await startHub({ dataDir });
    assert.deepEqual(await Promise.all(clients.map((client) => works(hub, client))), [true, false, true]);
    await expectHealthy(hub);
    const id = clients[1].clientId;
    assert.match(
      hub.process.stderr(),
      new RegExp(`clients\\.json was edited manually; applying the edit: beta tester@here \\(${id}\\) removed`),
    );
    await hub.stop();
    const again = await startHub({ dataDir });
    assert.doesNotMatch(again.process.stderr(), /edited manually/);
    assert.deepEqual(await Promise.all(clients.map((client) => works(again, client))), [true, false, true]);
    await again.stop();
  });

  it('reports both a manual revocation and its manual reversal', async () => {
    const { dataDir, clients } = await three();
    edit(dataDir, ({ clients: [first] }) => {
      if (first !== undefined) first.revoked_at = '2026-01-01T00:00:00Z';
    });
    const hub = await startHub({ dataDir });
    assert.match(hub.process.stderr(), /alpha tester@here \([0-9a-f]{16}\) revoked/);
    assert.equal(await works(hub, clients[0]), false);
    await hub.stop();
    edit(dataDir, ({ clients: [first] }) => delete first?.revoked_at);
    const again = await startHub({ dataDir });
    assert.match(again.process.stderr(), /alpha tester@here \([0-9a-f]{16}\) no longer revoked/);
    assert.equal(await works(again, clients[0]), true);
    await again.stop();
  });

  it('does not treat a crash between writing the two client files as an edit', async () => {
    const { dataDir, clients } = await three();
    const known = path.join(dataDir, 'clients.known.json');
    const before = fs.readFileSync(known);
    const hub = await startHub({ dataDir });
    const late = await registerClient(hub, 'delta');
    await hub.kill9();
    fs.writeFileSync(known, before);
    const again = await startHub({ dataDir });
    assert.doesNotMatch(again.process.stderr(), /clients\.json/);
    assert.deepEqual(await Promise.all([...clients, late].map((client) => works(again, client))), [
      true,
      true,
      true,
      true,
    ]);
    await again.stop();
  });

  const losses: readonly [string, (file: string) => void, RegExp][] = [
    ['lost', (file) => fs.rmSync(file), /is missing\. It had 3 registered clients\. .*clients\.known\.json/],
    ['damaged', (file) => fs.truncateSync(file, 300), /is corrupt: .* replace it with \S+clients\.known\.json,/],
  ];
  for (const [what, lose, wayBack] of losses) {
    it(`a ${what} clients.json revokes no clients: start, verify and backup fail with recovery steps`, async () => {
      const { dataDir, clients } = await three();
      lose(clientsFile(dataDir));
      for (const args of [['start', '--port', '0'], ['verify'], ['backup', `${dataDir}-copy`]]) {
        const { code, stderr } = await hubCommand(dataDir, ...args);
        assert.equal(code, 65, args.join(' '));
        assert.match(stderr, wayBack);
      }
      fs.copyFileSync(path.join(dataDir, 'clients.known.json'), clientsFile(dataDir));
      const again = await startHub({ dataDir });
      fs.rmSync(clientsFile(dataDir));
      const { code, stderr } = await hubCommand(dataDir, 'backup', `${dataDir}-copy`);
      assert.equal(code, 65, 'also of a running hub');
      assert.match(stderr, /clients\.json is missing/);
      assert.deepEqual(await Promise.all(clients.map((client) => works(again, client))), [true, true, true]);
      await again.stop();
    });
  }

  it('accepts a byte order mark added by an editor', async () => {
    const { dataDir, clients } = await three();
    edit(dataDir, (file) => (file.clients = file.clients.filter((client) => client.project !== 'beta')));
    fs.writeFileSync(clientsFile(dataDir), `\ufeff${fs.readFileSync(clientsFile(dataDir), 'utf8')}`);
    const hub = await startHub({ dataDir });
    assert.deepEqual(await Promise.all(clients.map((client) => works(hub, client))), [true, false, true]);
    await hub.stop();
  });

  it('rejects requests that would overwrite an edit until the hub is restarted', async () => {
    const { dataDir, clients } = await three();
    const hub = await startHub({ dataDir });
    edit(dataDir, (file) => (file.clients = file.clients.filter((client) => client.project !== 'beta')));
    const { code, stderr } = await hubCommand(dataDir, 'client', 'revoke', clients[2].clientId);
    assert.notEqual(code, 0);
    assert.match(stderr, /clients\.json was edited manually while the hub was running.*Restart the hub/);
    await hub.stop();
    const again = await startHub({ dataDir });
    assert.deepEqual(await Promise.all(clients.map((client) => works(again, client))), [true, false, true]);
    assert.equal((await hubCommand(dataDir, 'client', 'revoke', clients[2].clientId)).code, 0);
    await again.stop();
  });

  it('rejects input that it could not read back: a duplicate client or an out-of-range version', async () => {
    const { dataDir } = await three();
    const file = readJson(clientsFile(dataDir));
    const clients = file['clients'] as readonly object[];
    const twice = JSON.stringify({ ...file, clients: [...clients, ...clients.slice(0, 1)] });
    const beyond = JSON.stringify({ ...file, version: Number.MAX_SAFE_INTEGER });
    for (const [text, message] of [
      [twice, /client [0-9a-f]{16} occurs twice/],
      [beyond, /version/],
    ] as const) {
      fs.writeFileSync(clientsFile(dataDir), text);
      const { code, stderr } = await hubCommand(dataDir, 'start', '--port', '0');
      assert.equal(code, 65, stderr);
      assert.match(stderr, message);
    }
  });

  it('leaks no part of a token when the file is invalid JSON', async () => {
    const { dataDir } = await three();
    fs.writeFileSync(clientsFile(dataDir), '[{"id":"1","project_name":"p","token":SECRET-OF-ALPHA}]');
    for (const command of [['start', '--port', '0'], ['verify']]) {
      const { code, stdout, stderr } = await hubCommand(dataDir, ...command);
      assert.equal(code, 65);
      assert.match(stderr, /clients\.json is corrupt: .*is not valid JSON/);
      assert.doesNotMatch(stdout + stderr, /SECRET|ctx hub repair/);
    }
  });

  it('rejects a malformed clients.json, and reports the file name and location', async () => {
    const { dataDir } = await three();
    edit(dataDir, ({ clients: [first] }) => {
      if (first !== undefined) first.token_digest = 'short';
    });
    const { code, stderr } = await hubCommand(dataDir, 'start', '--port', '0');
    assert.equal(code, 65);
    assert.match(stderr, /clients\.json is corrupt: [\s\S]*clients\[0\]\.token_digest/);
  });
});
