/** Shows which step a slow command is on, in a line of the terminal that disappears. */

import type { ProgramIo } from '../../core/base/program-io';

/** How long to wait before showing the line. For a quicker command, it would only flicker. */
const QUIET_MS = 1_000;
const CLEAR_LINE = '\r\u001B[K';

export interface StepProgress {
  /** Use this for warnings in the meantime, so that they get a line of their own. */
  readonly stderr: ProgramIo['stderr'];
  readonly begin: (step: string) => void;
}

export async function withStepProgress<T>(
  io: Pick<ProgramIo, 'stderr' | 'stderrIsTty'>,
  work: (progress: StepProgress) => Promise<T>,
): Promise<T> {
  if (!io.stderrIsTty) return work({ stderr: io.stderr, begin: () => undefined });

  const startMs = performance.now();
  let currentStep = '';
  let isShown = false;
  const show = (): void => {
    isShown = true;
    io.stderr(`${CLEAR_LINE}${currentStep}…`);
  };
  const clear = (): void => {
    if (isShown) io.stderr(CLEAR_LINE);
    isShown = false;
  };

  const stderr = (text: string): void => {
    const wasShown = isShown;
    clear();
    io.stderr(text);
    if (wasShown) show();
  };
  const begin = (step: string): void => {
    currentStep = step;
    // The timer can't fire while the previous step keeps the thread busy.
    const isDue = performance.now() - startMs >= QUIET_MS;
    if (isShown || isDue) show();
  };

  const timer = setTimeout(show, QUIET_MS);
  try {
    return await work({ stderr, begin });
  } finally {
    clearTimeout(timer);
    clear();
  }
}
