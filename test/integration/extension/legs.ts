/**
 * Runs each part of the extension's test suite in turn, and adds up the results. A part that cannot run is reported as
 * skipped.
 */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { NOTHING, plus, type Counts } from './support/counts';
import { runOnDesktop } from './support/desktop-run';
import { makeWorkspace } from './support/fixture';
import { runInHost } from './support/host-run';
import { setupEnv } from './support/ui-setup';
import type { ServerInstall } from './support/workbench';

export interface LegsOptions {
  readonly root: string;
  readonly chrome: string;
  /** The VS Code versions to test: the current one, and optionally the oldest supported one. */
  readonly servers: readonly { readonly version: string; readonly install: ServerInstall }[];
  /** The names of the parts to run. If undefined, all parts run. */
  readonly only: readonly string[] | undefined;
  /** Runs the tests that drive the workbench, in a separate Mocha process with these environment variables. */
  readonly runUiTests: (env: Readonly<Record<string, string>>) => Promise<Counts>;
}

interface Leg {
  readonly name: string;
  readonly run: () => Promise<Counts>;
}

/** The time limit for stopping a hung run. The limit is generous enough for a busy machine. */
const HOST_DEADLINE_MS = 1_200_000;

function packageVsix(root: string, dir: string): string {
  const file = path.join(dir, 'ctx-hub.vsix');
  execFileSync(process.execPath, ['scripts/release/package.mjs', '--no-build', '--out', file], {
    cwd: root,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  return file;
}

function legsOf(options: LegsOptions, vsix: () => string): Leg[] {
  const { root, chrome } = options;
  return options.servers.flatMap(({ install }, at): Leg[] => {
    const prefix = at === 0 ? '' : 'floor-';
    const host = { install, chrome, root, deadlineMs: HOST_DEADLINE_MS, fixture: makeWorkspace };
    return [
      { name: `${prefix}host`, run: () => runInHost(host) },
      { name: `${prefix}vsix`, run: () => runInHost({ ...host, vsix: vsix() }) },
      {
        name: `${prefix}ui`,
        run: () =>
          options.runUiTests(
            setupEnv({
              install,
              chrome,
              vsix: vsix(),
              shots: path.join(root, 'test-output/screenshots', `${prefix}ui`),
            }),
          ),
      },
    ];
  });
}

export async function runLegs(options: LegsOptions): Promise<Counts> {
  const dir = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-vsix-'));
  let packaged: string | undefined;
  const vsix = (): string => (packaged ??= packageVsix(options.root, dir));
  fs.mkdirSync(path.join(options.root, 'test-output/screenshots'), { recursive: true });
  let sum = NOTHING;
  try {
    for (const leg of legsOf(options, vsix).filter(({ name }) => options.only?.includes(name) ?? true)) {
      console.log(`\n--- extension: ${leg.name}`);
      const began = performance.now();
      const counts = await leg.run().catch((error: unknown): Counts => {
        console.log(`FAILED  extension ${leg.name}:`, error);
        return { ...NOTHING, failed: 1 };
      });
      console.log(
        `${leg.name}: ${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped ` +
          `(${((performance.now() - began) / 1000).toFixed(1)} s)`,
      );
      sum = plus(sum, counts);
    }
    return sum;
  } finally {
    fs.rmSync(dir, { recursive: true, force: true });
  }
}

/**
 * The fallback for machines that can't run the VS Code server. Runs the suite in a desktop VS Code if possible, and
 * reports the other parts as skipped.
 */
export async function desktopLeg({ root, why }: { root: string; why: string }): Promise<Counts> {
  console.log(`\n--- extension: ${why}`);
  const ran = await runOnDesktop(root);
  const missed = [...(ran === undefined ? ['host (desktop VS Code cannot be downloaded here)'] : []), 'vsix', 'ui'];
  for (const name of missed) console.log(`skipped: extension ${name}`);
  return plus(ran ?? NOTHING, { ...NOTHING, skipped: missed.length });
}
