/** Opens the operation layer with a command's streams and environment. */

import type { ProgramIo } from '../../core/base/program-io';
import { PERSON_POLICY } from '../../core/client/operations/change';
import {
  type RuleChange,
  type RuleChangeResult,
  type Checkout,
  openCheckout,
} from '../../core/client/operations/checkout';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { escapeLine } from '../../core/model/entry/untrusted-text';
import { toCheckoutOptions } from './checkout-options';
import { createNoticePrinter } from './output';

export const openCommandCheckout = (paths: ProjectPaths, io: ProgramIo): Promise<Checkout> =>
  openCheckout(paths, { ...toCheckoutOptions(io, 'ctx'), cwd: io.cwd }, PERSON_POLICY);

/** Rules work without a hub, so this reports no problem with the connection. */
export const openRuleCheckout = (paths: ProjectPaths, io: ProgramIo): Promise<Checkout> =>
  openCheckout(paths, { ...toCheckoutOptions(io, 'ctx'), onNotice: undefined }, PERSON_POLICY);

/** Changes the project's rules, and prints the warnings. */
export async function changeRules(checkout: Checkout, change: RuleChange, io: ProgramIo): Promise<RuleChangeResult> {
  const result = await checkout.changeRules(change);
  for (const warning of result.warnings) createNoticePrinter(io)(warning);
  return result;
}

export const sendFromWorktrees = (checkout: Checkout, { stderr }: ProgramIo) =>
  checkout.sendFromWorktrees((message) => stderr(`${escapeLine(message)}\n`));
