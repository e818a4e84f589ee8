/** Parses the options that list projects or entry types. */

import { HubError } from '../../core/base/errors';
import { normalizeProjectName } from '../../core/machine/lookup/typed-names';
import { ENTRY_TYPES, type EntryType, isEntryType, isProjectName } from '../../core/model/entry/entry';

const splitList = (text: string): string[] => text.split(/[,;]/).map((item) => item.trim());

const createListError = (requirement: string, item: string): HubError =>
  new HubError('usage', `${requirement}, separated by commas, not "${item}".`);

export function parseProjectList(text: string | undefined, flag: string): string[] | undefined {
  if (text === undefined) return undefined;
  const projects = splitList(text).map(normalizeProjectName);
  const invalidName = projects.find((project) => !isProjectName(project));
  if (invalidName !== undefined) throw createListError(`${flag} must be a list of project names`, invalidName);
  return projects;
}

/** Also takes plurals, in any letter case. */
export function parseTypeList(text: string | undefined): EntryType[] | undefined {
  if (text === undefined) return undefined;
  return splitList(text).map((item) => {
    const type = item.toLowerCase().replace(/s$/, '');
    if (isEntryType(type)) return type;
    throw createListError(`--types must be a list of ${ENTRY_TYPES.join(', ')}`, item);
  });
}
