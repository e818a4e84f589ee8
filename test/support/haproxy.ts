/** Runs the real HAProxy with `deploy/haproxy.cfg`, changed only where its comments tell an operator to. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import type { Pair } from './certificates';
import { run, tempDir } from './processes';

export const hasHaproxy = (): boolean => spawnSync('haproxy', ['-v']).status === 0;

interface HaproxyOptions extends Pair {
  readonly listen: string;
  /** The hub's address, and any options for it. */
  readonly server: string;
}

/** @returns a function that stops HAProxy */
export async function startHaproxy(options: HaproxyOptions): Promise<() => Promise<unknown>> {
  const dir = tempDir('ctx-haproxy');
  const combinedFile = path.join(dir, 'combined.pem');
  fs.writeFileSync(
    combinedFile,
    `${fs.readFileSync(options.certFile, 'utf8')}\n${fs.readFileSync(options.keyFile, 'utf8')}`,
  );

  let config = fs.readFileSync('deploy/haproxy.cfg', 'utf8');
  for (const [from, to] of Object.entries({
    'bind :443': `bind ${options.listen}`,
    '127.0.0.1:9900': options.server,
    '/etc/ssl/hub.example.org/combined.pem': combinedFile,
    // To report each health check, which tells when HAProxy has started.
    'option forwardfor': 'option forwardfor\n    option log-health-checks',
  })) {
    assert.ok(config.includes(from), from);
    config = config.replace(from, to);
  }
  const file = path.join(dir, 'haproxy.cfg');
  fs.writeFileSync(file, config);

  const haproxy = run(['haproxy', '-db', '-n', '100', '-f', file], { cwd: dir });
  await haproxy.says(/Health check for server \S+ succeeded/, 30_000);
  return () => {
    haproxy.process.kill('SIGKILL');
    return haproxy.finished;
  };
}
