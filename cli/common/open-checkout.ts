/** Opens the operation layer with a command's streams and environment. */
import type { ProgramIo } from '../../core/base/program-io';
import { PERSON_POLICY } from '../../core/client/operations/change';
import { type Checkout, openCheckout } from '../../core/client/operations/checkout';
import type { CheckoutOptions } from '../../core/client/operations/loaded-project';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { createNoticePrinter } from './output';
import { escapeLine } from '../../core/entry/untrusted-text';

export const toCheckoutOptions = (io: ProgramIo, tool: CheckoutOptions['tool']): CheckoutOptions => ({
  env: io.env,
  tool,
  signal: io.signal,
  onNotice: createNoticePrinter(io),
  log: (message) => io.stderr(`${message}\n`),
});

export const openCommandCheckout = (paths: ProjectPaths, io: ProgramIo): Promise<Checkout> =>
  openCheckout(paths, toCheckoutOptions(io, 'ctx'), PERSON_POLICY);

export const sendFromWorktrees = (checkout: Checkout, { stderr }: ProgramIo) =>
  checkout.sendFromWorktrees((message) => stderr(`${escapeLine(message)}\n`));
