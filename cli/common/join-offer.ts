/**
 * Offers to merge sections into the entry above them. A section whose heading is at the entry's own level isn't part of
 * the entry, so sharing would leave it out, and ctx rejects the share instead. See `left-out-text.ts`.
 */

import type { ProgramIo } from '../../core/base/program-io';
import type { Plan } from '../../core/client/operations/change';
import type { Checkout } from '../../core/client/operations/checkout';
import { createPrompter, type InputFlags } from '../../core/machine/terminal/prompts';
import { describeLeftOutSections } from '../../core/model/context-files/section-notes';
import { sanitizeLine } from './output';

/** @returns the plan to apply. An entry that the user doesn't join is rejected, with advice. */
export function offerToJoin(checkout: Checkout, plan: Plan, flags: InputFlags, io: ProgramIo): Promise<Plan> {
  const prompter = createPrompter(flags, io);
  if (prompter === undefined) return Promise.resolve(plan);
  return checkout.joinSections(plan, ({ title }, sections) => {
    io.stderr(`${sanitizeLine(describeLeftOutSections(title, sections))}\n`);
    return prompter.confirm(`Join ${sections.titles.length === 1 ? 'it' : 'them'} to the entry, and share the whole?`);
  });
}
