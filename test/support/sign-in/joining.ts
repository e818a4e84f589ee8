/** Runs `ctx join` with a hub's public address, and moves the wall clock so that sign-ins expire without a wait. */

import fs from 'node:fs';
import path from 'node:path';
import { fetchSignInSettings } from '../../../core/client/transport/sign-in-request';
import { formatPublicAddress } from '../../../core/model/protocol/public-address';
import type { HubProcess } from '../hub-process';
import { CTX, type Finished, preloading, run, type Running, tempDir, until } from '../processes';
import { signInWithFetch } from './company-provider';
import { toPublicAddress } from './real-hub';

export const getAddress = (hub: HubProcess): string => formatPublicAddress(toPublicAddress(hub));

export async function readSignInUrl(joining: Running): Promise<string> {
  return (await joining.says(/^(https?:\S+code_challenge\S+)\r?\n/m, 60_000))[1] ?? '';
}

/** Starts `ctx join`, with its standard input left open. */
export const startJoin = (hub: HubProcess, env: NodeJS.ProcessEnv, ...flags: readonly string[]): Running =>
  run([process.execPath, CTX, 'join', getAddress(hub), ...flags], { cwd: env['HOME'] ?? '', env });

/** Signs in at a `CompanyProvider` as on a server: by pasting the address that a browser ends at. */
export async function joinByPasting(hub: HubProcess, env: NodeJS.ProcessEnv, name: string): Promise<Finished> {
  const joining = startJoin(hub, env, '--no-browser');
  joining.process.stdin?.write(`${await signInWithFetch(await readSignInUrl(joining), name)}\n`);
  return joining.finished;
}

/** The wall clock of the processes that have its environment variables. */
export class MovableClock {
  private readonly file = path.join(tempDir('ctx-clock'), 'offset');
  readonly env = { ...preloading('faults/clock-jump.cjs'), CTX_TEST_CLOCK: this.file };
  private readonly realNow = Date.now;
  private offsetMs = 0;

  /**
   * Also moves this process's `Date.now`, for a provider and commands that run in it.
   * @returns a function to undo it
   */
  includeThisProcess(): () => void {
    Date.now = () => this.realNow() + this.offsetMs;
    return () => {
      Date.now = this.realNow;
    };
  }

  /** Moves the clock, and waits for the hub to notice. */
  async move(hub: HubProcess, ms: number): Promise<void> {
    this.offsetMs += ms;
    fs.writeFileSync(`${this.file}.new`, String(this.offsetMs));
    fs.renameSync(`${this.file}.new`, this.file);
    await until("the hub's clock has moved", async () => {
      const { time } = await fetchSignInSettings(toPublicAddress(hub));
      return Math.abs(Date.parse(time) - this.realNow() - this.offsetMs) < Math.abs(ms) / 2;
    });
  }
}
