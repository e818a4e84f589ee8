/** Describes the answer to a flag, for `ctx feed` and the editor. No I/O. */
import { toSafeName } from '../../entry/untrusted-text';
import type { FlagAnswer } from '../../machine/cache-db/flag-queries';
import { getPersonName } from '../../protocol/roles';

const DESCRIPTIONS: Readonly<Record<FlagAnswer['answer'], string>> = {
  corrected: 'corrected it',
  confirmed: 'confirmed that it still applies',
  retired: 'retired it',
  cleared: 'cleared the flag without changing it',
};

export const describeFlagAnswer = ({ flag, answer, client }: Pick<FlagAnswer, 'flag' | 'answer' | 'client'>): string =>
  `You marked it as ${flag}, and ${toSafeName(getPersonName(client)) || 'another user'} ${DESCRIPTIONS[answer]}.`;
