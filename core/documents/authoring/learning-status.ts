/**
 * Decides whether a status is about a learning itself. In a postmortem, "Resolved (rolled back)" describes the
 * incident, and the lesson still applies, whereas "Outdated" retires it.
 */

import type { EntryType } from '../../model/entry/entry';
import { classifyStatusText } from '../../model/fields/status';
import { foldText } from '../../model/fields/status-words';

/** Matches the start of a status such as `closed`, `resolved` or `rolled back`, in several languages. */
const INCIDENT_END =
  /^\W*(?:clos|resol|mitigat|fixed|ended|terminat|rolled back|reverted|cerrad|encerrad|finalizad|chius|gesloten|beendet)/;
const ABOUT_THE_TEXT = /^\W*(?:super[sc]eded|replaced by|deprecated|obsolete|outdated|out of date|retired|withdrawn)/i;

/** Whether readers would retire a learning only because its incident is over, as with "Resolved (rolled back)". */
export const isIncidentState = (type: EntryType, status: string): boolean =>
  type !== 'decision' && INCIDENT_END.test(foldText(status)) && classifyStatusText(status) === 'obsolete';

/** Whether a status can only mean that the learning itself no longer applies. */
export const retiresLearning = (status: string): boolean => ABOUT_THE_TEXT.test(status);
