/** Explains that a search is limited to a project that doesn't exist. */

import { toSingleLine } from '../../model/entry/untrusted-text';
import { listRespellings } from './spelling';

const MAX_NAME_LENGTH = 100;

/**
 * Returns a warning, or `undefined` if the project is known.
 * @param projects the projects that the reader can see
 */
export function describeUnknownProject(name: string, projects: readonly string[]): string | undefined {
  if (projects.includes(name)) return undefined;
  const text = name.slice(0, MAX_NAME_LENGTH).toLowerCase();
  const respellings = new Set([text, ...listRespellings(text)]);
  const similarName =
    projects.find((project) => respellings.has(project.toLowerCase())) ??
    projects.find((project) => project.toLowerCase().includes(text));
  const suggestion = similarName === undefined ? '' : ` Did you mean "${toSingleLine(similarName)}"?`;
  return `No entries from a project named "${toSingleLine(name)}" are available.${suggestion}`;
}
