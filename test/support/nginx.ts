/** Runs the real nginx with `deploy/nginx.conf`, changed only where its comments tell an operator to. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import type { Pair } from './certificates';
import { run, tempDir, until } from './processes';

export const hasNginx = (): boolean => spawnSync('nginx', ['-v']).status === 0;

interface NginxOptions extends Pair {
  readonly listen: string;
  readonly upstreams: readonly string[];
  /** Introduces a mistake into the configuration. */
  readonly edit?: (config: string) => string;
  readonly wrap?: readonly string[];
}

/** @returns a function that stops nginx */
export async function startNginx(options: NginxOptions): Promise<() => Promise<unknown>> {
  const { listen, upstreams, certFile, keyFile, edit = (config) => config, wrap = [] } = options;
  const dir = tempDir('ctx-nginx');
  const site = Object.entries({
    'listen 443': `listen ${listen}`,
    'server 127.0.0.1:9900;': upstreams.map((address) => `server ${address};`).join('\n'),
    '/etc/ssl/hub.example.org/fullchain.pem': certFile,
    '/etc/ssl/hub.example.org/privkey.pem': keyFile,
  }).reduce(
    (text, [from, to]) => {
      assert.ok(text.includes(from), from);
      return text.replace(from, to);
    },
    fs.readFileSync('deploy/nginx.conf', 'utf8'),
  );
  const tempPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${dir};`);
  const pidFile = path.join(dir, 'nginx.pid');
  const main = `daemon off; master_process off; pid ${pidFile}; events {}`;
  const file = path.join(dir, 'nginx.conf');
  fs.writeFileSync(file, `${main}\nhttp {\naccess_log off; ${tempPaths.join(' ')}\n${edit(site)}}\n`);
  const nginx = run([...wrap, 'nginx', '-e', 'stderr', '-p', dir, '-c', file], { cwd: dir });
  // nginx writes this file once it has bound its port.
  await until('nginx is listening', () => {
    assert.equal(nginx.process.exitCode, null, nginx.stderr());
    return fs.existsSync(pidFile);
  });
  return () => {
    nginx.process.kill('SIGKILL');
    return nginx.finished;
  };
}
