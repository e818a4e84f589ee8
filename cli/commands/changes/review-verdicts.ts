/** Implements `ctx review confirm` and `ctx retire`. */

import path from 'node:path';
import type { ProgramIo } from '../../../core/base/program-io';
import type { EntryUpdate, StepResult, Verdict } from '../../../core/client/operations/change';
import { createPrompter } from '../../../core/machine/terminal/prompts';
import { chooseWording } from '../../../core/model/entry/wording';
import { capitalize } from '../../../core/model/fields/labels';
import { type JsonFlag, printResult, sanitizeLine } from '../../common/output';
import { offerToRestore } from '../../common/restore-offer';
import type { CommandContext } from '../common/command-context';
import { openCurrentCheckout, requireOwnId, requireReference } from '../common/own-item';
import { describeOutcome, reportHeld, reportRejections } from '../common/share-report';

function getVerdictLabel(verdict: Verdict, step: StepResult, io: ProgramIo): string {
  if (verdict.kind === 'confirm') return 'Confirmed';
  if (io.stdoutIsTty && step.isRejection === true) return 'Rejected';
  return verdict.by === undefined ? 'Retired' : capitalize(chooseWording(io).replacementVerb);
}

function describeFlag(clearsFlag: StepResult['clearsFlag']): string {
  if (clearsFlag === undefined) return '';
  return clearsFlag === 'merge' ? ' The flag stays until the change is merged.' : ' The flag is cleared.';
}

function formatStep(label: string, step: StepResult, io: ProgramIo): string {
  const { title, location, outcome, clearsFlag } = step;
  const place =
    location === undefined ? '' : ` (${sanitizeLine(`${path.relative(io.cwd, location.file)}:${location.line}`)})`;
  const remarks = [describeOutcome(outcome), describeFlag(clearsFlag)];
  return `${label}: ${sanitizeLine(title)}${place}.${remarks.join('')}\n`;
}

function toJson({ id, type, title, location, isChanged, outcome, clearsFlag }: StepResult): object {
  // An entry that isn't in the files can change only on the hub.
  const hasChangedOnHub = outcome !== undefined || clearsFlag !== undefined;
  const isDone = location === undefined ? hasChangedOnHub : isChanged;
  const place = location === undefined ? { type, file: '', line: 0 } : { file: location.file, line: location.line };
  return { id, title, ...place, changed: isDone, shared: outcome?.kind };
}

/** Confirms local entries, or retires them if `retirement` is set. */
export async function applyVerdicts(
  references: readonly string[],
  retirement: { readonly reason: string | undefined; readonly by?: string } | undefined,
  flags: JsonFlag,
  context: CommandContext,
): Promise<void> {
  const { io } = context;
  const checkout = await openCurrentCheckout(context);
  await checkout.receive();

  const replacement =
    retirement?.by === undefined ? undefined : await requireReference(checkout, retirement.by, { prefersOwn: true });
  const verdict: Verdict = retirement
    ? { kind: 'retire', reason: retirement.reason, by: replacement }
    : { kind: 'confirm' };
  const updates: EntryUpdate[] = [];
  for (const reference of references) {
    const id = await requireOwnId(checkout, reference, retirement ? 'retire' : 'review confirm', io);
    updates.push({ id, verdict });
  }

  const prompter = createPrompter(flags, io);
  const result = await checkout.change({ kind: 'update', updates });

  context.exit.code = reportRejections(result.outcomes, io);
  reportHeld(result, io);
  const text = result.steps.map((step) => formatStep(getVerdictLabel(verdict, step, io), step, io)).join('');
  printResult(flags, io, 'reviewed', { entries: result.steps.map(toJson) }, text);

  if (retirement === undefined || replacement !== undefined) return;
  for (const { id, outcome, held } of result.steps) {
    // If readers didn't get the retirement, they must not get the restored predecessor either.
    const shouldShare = outcome?.kind !== 'refused' && held === undefined;
    await offerToRestore(checkout, [id], { prompter, shouldShare }, io);
  }
}
