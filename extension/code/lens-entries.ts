/** Decides which entries a file's lenses name, and in which order. Does not import `vscode`. */

import { type FileLink, groupByEntry, isCode } from '../../core/reading/code-links/file-links';
import type { EntryView } from '../../core/reading/view/entry-view';

const isCitation = ({ kind }: FileLink): boolean => kind === 'citation';

/**
 * A citation is listed for the whole file, because its own line already shows the title. The record that the file cites
 * most comes first. A proposal or a draft gets a lens only if it is cited.
 * @returns the entries by 1-based line
 */
export function groupLensEntries(file: string, links: readonly FileLink[]): ReadonlyMap<number, readonly EntryView[]> {
  const shownLinks = links.filter((link) =>
    isCitation(link) ? isCode(file) && link.isAmbiguous !== true : link.pending === undefined,
  );
  const linksByLine = Map.groupBy(shownLinks, (link) => (isCitation(link) ? 1 : (link.lines?.start ?? 1)));
  return new Map(
    Array.from(linksByLine, ([line, lineLinks]) => {
      const mostCited = groupByEntry(lineLinks.filter(isCitation)).slice(0, 1);
      return [line, [...new Set([...mostCited, ...groupByEntry(lineLinks)].map(({ entry }) => entry))]];
    }),
  );
}
