/** Delays the process's exit during work that can't be repeated, such as exchanging a refresh token that works once. */

/** Longer than a request to an OpenID provider may take, and shorter than the 10 s after which Docker kills a process. */
const MAX_DELAY_MS = 8_000;
const SIGNALS: readonly NodeJS.Signals[] = process.platform === 'win32' ? ['SIGINT'] : ['SIGINT', 'SIGTERM', 'SIGHUP'];

/** Shared through the global object, because one process can load this module in several bundles. */
const sharedState = globalThis as { ctxExitGuards?: Set<Promise<void>> };
sharedState.ctxExitGuards ??= new Set();
const pendingTasks = sharedState.ctxExitGuards;

/** Resolves once no guarded work is left. */
export async function waitUntilSafeToExit(): Promise<void> {
  while (pendingTasks.size > 0) await Promise.all(pendingTasks);
}

/** Use this instead of `process.exit`. Without a code, the process keeps its current exit code. */
export function exitWhenSafe(code?: number): void {
  if (code !== undefined) process.exitCode = code;
  if (pendingTasks.size === 0) process.exit();
  void waitUntilSafeToExit().then(() => process.exit(code ?? process.exitCode));
}

/** Runs the work, and delays {@link exitWhenSafe} and fatal signals until it ends or takes too long. */
export async function guardFromExit<T>(work: () => Promise<T>): Promise<T> {
  let fatalSignal: NodeJS.Signals | undefined;
  // If the program has its own listener, that one decides how to exit. This one runs before a `once` listener is removed.
  const deferSignal = (signal: NodeJS.Signals): void => {
    if (process.listenerCount(signal) <= pendingTasks.size) fatalSignal = signal;
  };

  let resolveTask = (): void => undefined;
  const task = new Promise<void>((resolve) => (resolveTask = resolve));
  const release = (): void => {
    if (!pendingTasks.delete(task)) return;
    clearTimeout(timer);
    for (const signal of SIGNALS) process.off(signal, deferSignal);
    resolveTask();
    const signal = fatalSignal;
    if (signal !== undefined) void waitUntilSafeToExit().then(() => process.kill(process.pid, signal));
  };

  pendingTasks.add(task);
  for (const signal of SIGNALS) process.prependListener(signal, deferSignal);
  const timer = setTimeout(release, MAX_DELAY_MS);
  try {
    return await work();
  } finally {
    release();
  }
}
