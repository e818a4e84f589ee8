/** Checks the files in `deploy/` against the rest of the repository, without starting a container. */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';
import { flagToEnvName } from '../../../core/machine/local-hub/saved-start';
import { hubCommand } from '../../support/hub-log';
import { registerClient, startHub } from '../../support/hub-process';
import { ctx, removeTempDirs, run, start, tempDir, userEnv } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { visitPage } from '../../support/web-ui-client';

interface Compose {
  readonly services: Readonly<Record<string, Service>>;
  readonly volumes: Readonly<Record<string, null>>;
}
interface Service {
  readonly hostname?: string;
  readonly build?: object;
  readonly environment?: Readonly<Record<string, string>>;
  readonly volumes?: readonly string[];
}

const read = (name: string): string => fs.readFileSync(path.join('deploy', name), 'utf8');
const dockerfile = read('Dockerfile');

/** The Dockerfile's final stage. Earlier stages aren't checked. */
const image = dockerfile.slice(dockerfile.lastIndexOf('\nFROM '));

describe('deploy/ (no container is started)', () => {
  after(removeTempDirs);

  it('every environment variable corresponds to a flag of ctx hub start', () => {
    const help = execFileSync(process.execPath, ['dist/ctx.js', 'hub', 'start', '--help'], { encoding: 'utf8' });
    const known = new Set([...help.matchAll(/^ +(--[a-z-]+)/gm)].map(([, flag = '']) => flagToEnvName(flag)));
    known.add('CTX_HUB_ENGINE_URL');
    const files = ['Dockerfile', 'compose.yaml', 'compose.postgres.yaml', 'ctx-hub.service'];
    const used = files.flatMap((name) => read(name).match(/\bCTX_HUB_[A-Z_]+/g) ?? []);
    assert.ok(used.length > 5);
    assert.deepEqual(
      used.filter((name) => !known.has(name)),
      [],
    );
  });

  it("a hub with the image's files and settings starts, is healthy, searches and stops", async () => {
    const home = tempDir();
    const app = path.join(home, 'app');
    fs.mkdirSync(app);
    const copied = /^COPY --from=build (.*) \/app\/$/m.exec(image)?.[1]?.split(' ') ?? [];
    for (const wanted of copied) {
      const { dir, base } = path.parse(wanted.replace('/src/', ''));
      const name = new RegExp(`^${base.replaceAll('.', String.raw`\.`).replaceAll('*', '.*')}$`);
      const found = fs.readdirSync(dir).filter((file) => name.test(file));
      assert.ok(found.length > 0, wanted);
      for (const file of found) fs.copyFileSync(path.join(dir, file), path.join(app, file));
    }
    const settings: Record<string, string> = {};
    for (const [, name = '', value = ''] of image.matchAll(/\b(CTX_HUB_\w+)=(\S+)/g)) settings[name] = value;
    const data = path.join(home, 'data');
    const env = userEnv(home, { ...settings, CTX_HUB_DATA_DIR: data, CTX_HUB_HOST: '127.0.0.1', CTX_HUB_PORT: '0' });
    const program = path.join(app, 'ctx.js');
    const hub = start(['hub', 'start'], { cwd: home, env, program });
    await hub.says(/^Data directory: /m);
    assert.match(hub.stdout(), /listening on 127\.0\.0\.1:/);
    const health = await ctx(['hub', 'status'], { cwd: home, env, program });
    assert.equal(health.code, 0, health.stderr);
    const [, address = ''] = await hub.says(/listening on (\S+)/);
    const adminToken = fs.readFileSync(path.join(data, 'admin.token'), 'utf8').trim();
    const page = await visitPage(address, (await registerClient({ address, adminToken }, 'shop')).token);
    assert.equal((await page.get('/v1/entries?q=timestamps')).status, 200);

    // The manual's commands, through the image's link.
    const [, link = ''] = /^RUN (chmod \+x \/app\/.*)$/m.exec(image) ?? [];
    if (process.platform !== 'win32') {
      execFileSync('sh', ['-c', link.replaceAll('/app/', `${app}/`).replace('/usr/local/bin/', `${home}/`)]);
      const manual = fs.readFileSync('docs/hosting/running-a-hub.md', 'utf8');
      const commands = [...manual.matchAll(/^docker compose exec hub ctx ([^#\n]+)/gm)];
      assert.ok(commands.length >= 2);
      for (const [, command = ''] of commands) {
        const args = command.trim().replace('/backups', path.join(home, 'backups')).split(' ');
        succeeded(await run([path.join(home, 'ctx'), ...args], { cwd: home, env }).finished);
      }
      assert.equal(fs.readdirSync(path.join(home, 'backups')).length, 1);
    }
    hub.process.kill('SIGTERM');
    assert.equal((await hub.finished).code, 0);
  });

  it('invitations use the host address, not the container address', async () => {
    const { services } = parse(read('compose.yaml')) as Compose;
    const settings = Object.entries(services['hub']?.environment ?? {}).map(([name, value]) => [
      name,
      value.replace(/\$\{HUB_ADDRESS:\?[^}]+\}/, 'hub.example.org'),
    ]);
    const hub = await startHub({ env: Object.fromEntries(settings) as Record<string, string> });
    const { stdout } = await hubCommand(hub.dataDir, 'invite', 'ada');
    assert.match(stdout, /^ctx join hub\.example\.org:9900\//);
    await hub.stop();
  });

  it('the compose files use the volumes that they declare', () => {
    for (const name of ['compose.yaml', 'compose.postgres.yaml']) {
      const { services, volumes } = parse(read(name), { merge: true }) as Compose;
      const used = Object.values(services).flatMap((service) =>
        (service.volumes ?? []).map((mount) => mount.split(':')[0]),
      );
      assert.deepEqual([...new Set(used)].sort(), Object.keys(volumes).sort());
    }
  });

  it('every hub in the compose files keeps a hostname of its own, and has a place for backups', () => {
    assert.match(image, /^RUN install -d -o node .* \/backups$/m);
    for (const name of ['compose.yaml', 'compose.postgres.yaml']) {
      const { services } = parse(read(name), { merge: true }) as Compose;
      const hubs = Object.entries(services).filter(([, { build }]) => build !== undefined);
      assert.notEqual(hubs.length, 0);
      for (const [serviceName, service] of hubs) {
        assert.equal(service.hostname, serviceName);
        assert.ok(service.volumes?.includes('backups:/backups'), serviceName);
      }
    }
  });

  it('systemd accepts the unit file', function () {
    if (spawnSync('systemd-analyze', ['--version']).status !== 0) this.skip();
    const { stderr } = spawnSync('systemd-analyze', ['verify', path.resolve('deploy/ctx-hub.service')], {
      encoding: 'utf8',
    });
    assert.doesNotMatch(stderr, /ctx-hub\.service/);
  });
});
