/** The commands that resolve an entry or rule that was shared, but never merged. `ctx status` and `ctx review` suggest them. */

import { shellCommand } from '../../core/base/shell-quote';
import type { OwnDraft } from '../../core/client/operations/checkout';
import { isRuleEntryId } from '../../core/model/entry/rule-id';
import type { Wording } from '../../core/model/entry/wording';
import { sanitizeLine } from './output';

export const looksAbandoned = ({ isReworded, withdrawn, abandoned, expired }: OwnDraft): boolean =>
  !isReworded && withdrawn === undefined && (abandoned !== undefined || expired !== undefined);

export function formatWithdrawAnswer({ number, branch }: OwnDraft): string {
  const command = branch === '' ? `ctx withdraw ${number}` : shellCommand`ctx withdraw ${number} --branch ${branch}`;
  return `To withdraw it: ${sanitizeLine(command)}`;
}

interface UnmergedEntry {
  readonly id: string;
  readonly number: number | undefined;
  /** Whether this checkout has the entry, so that only a change to it was never merged. */
  readonly isInFile: boolean;
}

export function formatUnmergedAnswers({ id, number, isInFile }: UnmergedEntry, wording: Wording): string[] {
  if (isInFile) {
    const name = wording.suggestsNumbers && !isRuleEntryId(id) ? (number ?? id) : id;
    return [
      shellCommand`To undo the change for all readers: ctx share --id ${name} --replace`,
      'To keep it: merge its branch, or make the same change here',
    ];
  }
  const reference = number ?? id;
  return [
    shellCommand`To retire it: ctx delete ${reference} --share`,
    shellCommand`To keep it without a file: ctx review confirm ${reference}`,
  ];
}
