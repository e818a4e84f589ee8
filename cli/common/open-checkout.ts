/** Opens the operation layer with a command's streams and environment. */
import type { ProgramIo } from '../../core/base/program-io';
import { PERSON_POLICY } from '../../core/client/operations/change';
import { type Checkout, openCheckout } from '../../core/client/operations/checkout';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { escapeLine } from '../../core/entry/untrusted-text';
import { toCheckoutOptions } from './checkout-options';

export const openCommandCheckout = (paths: ProjectPaths, io: ProgramIo): Promise<Checkout> =>
  openCheckout(paths, toCheckoutOptions(io, 'ctx'), PERSON_POLICY);

export const sendFromWorktrees = (checkout: Checkout, { stderr }: ProgramIo) =>
  checkout.sendFromWorktrees((message) => stderr(`${escapeLine(message)}\n`));
