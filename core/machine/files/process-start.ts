/** Looks up when a process started, on systems without /proc. The lookup runs a program, so use it sparingly. */
import path from 'node:path';

const LOOKUP_TIMEOUT_MS = 10_000;

/** Returns a command that prints the start time in UTC, in a format that `Date.parse` accepts. */
function getLookupCommand(pid: number): readonly [string, ...string[]] {
  if (process.platform !== 'win32') return ['/bin/ps', '-o', 'lstart=', '-p', String(pid)];
  const shell = path.join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32/WindowsPowerShell/v1.0/powershell.exe');
  const script = `(Get-Process -Id ${pid}).StartTime.ToUniversalTime().ToString('r').Replace(' GMT', '')`;
  return [shell, '-NoProfile', '-NonInteractive', '-Command', script];
}

/** @returns the start time in milliseconds since the epoch, rounded down to a second, or `undefined` if it's unknown */
export async function lookUpProcessStart(pid: number): Promise<number | undefined> {
  const { execFile } = await import('node:child_process');
  const [program, ...args] = getLookupCommand(pid);
  const options = { env: { ...process.env, TZ: 'UTC', LC_ALL: 'C' }, timeout: LOOKUP_TIMEOUT_MS, windowsHide: true };
  const output = await new Promise<string>((resolve) => {
    execFile(program, args, options, (error, stdout) => resolve(error === null ? stdout.trim() : ''));
  });
  const startMs = output === '' ? NaN : Date.parse(`${output} GMT`);
  return Number.isNaN(startMs) ? undefined : startMs;
}
