/** Adapts a command's streams and environment for `core/client/operations`. */

import type { ProgramIo } from '../../core/base/program-io';
import type { CheckoutOptions } from '../../core/client/operations/checkout';
import { chooseWording } from '../../core/model/entry/wording';
import { createNoticePrinter } from './output';

export const toCheckoutOptions = (
  io: Pick<ProgramIo, 'env' | 'stderr' | 'askGit'> & Partial<Pick<ProgramIo, 'signal' | 'stdoutIsTty'>>,
  tool: CheckoutOptions['tool'],
): CheckoutOptions => ({
  env: io.env,
  tool,
  wording: chooseWording({ stdoutIsTty: io.stdoutIsTty === true }),
  signal: io.signal,
  askGit: io.askGit,
  onNotice: createNoticePrinter(io),
  onSourceNote: (message) => io.stderr(`${message}\n`),
  log: (message) => io.stderr(`${message}\n`),
});
