/**
 * Tells from a path alone whether an import would take a file, such as `docs/adr/0001-utc.md` or `AGENTS.md`. That is
 * needed for ignored files, which the import doesn't read.
 */

import { getParent } from '../../base/parent-folder';
import { isAgentInstructions } from '../../documents/records/formats/source-locations';
import {
  findHome,
  getName,
  isLogName,
  isRecordCandidate,
  isSerialName,
  isTopicLogName,
} from '../../documents/records/paths';

export function isDefaultLocation(file: string): boolean {
  if (!isRecordCandidate(file)) return isAgentInstructions(file);
  const name = getName(file);
  const kind = findHome(getParent(file))?.kind;
  const isInHome = kind === 'proposals' ? isSerialName(name) : kind !== undefined && kind !== 'designs';
  return isInHome || isLogName(name) || isTopicLogName(name) || /^adr[-_ ]?\d/i.test(name) || isAgentInstructions(file);
}
