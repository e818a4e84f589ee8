/** The commands that resolve an entry or rule that was shared, but never merged. */

import { shellCommand } from '../../core/base/shell-quote';

/** @param isInFile whether this checkout has the entry, so that only a change to it was never merged */
export function formatUnmergedAnswers(id: string, sequence: number | undefined, isInFile: boolean): string[] {
  const reference = sequence ?? id;
  return isInFile
    ? [
        shellCommand`To undo the change for all readers: ctx share --id ${id} --replace`,
        'To keep it: merge its branch, or make the same change here',
      ]
    : [
        shellCommand`To retire it: ctx delete ${reference} --share`,
        shellCommand`To keep it without a file: ctx review confirm ${reference}`,
      ];
}
