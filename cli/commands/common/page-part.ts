/** Picks the part of a guide or an ADR that `ctx show` prints for a `#heading` or a `:line`. */

import { shellCommand } from '../../../core/base/shell-quote';
import type { PagePlace } from '../../../core/documents/guides/guide';
import { escapeLine, toSingleLine } from '../../../core/model/entry/untrusted-text';
import { getRecordBody, replaceDocument } from '../../../core/model/fields/record-content';
import { parseSectionReference } from '../../../core/reading/page/section-reference';
import { findSection, listSections, meansHeading, type Section } from '../../../core/reading/page/sections';
import type { EntryView } from '../../../core/reading/view/entry-view';

const MAX_SUGGESTED_SECTIONS = 12;

export interface PagePart {
  readonly text: string;
  /** Absent for the whole page. */
  readonly section?: Section;
  /** Set if the page has no such place. */
  readonly problem?: string;
  /** For the line below the text. */
  readonly notice?: string;
}

function describeMissing(heading: string, sections: readonly Section[]): string {
  const anchors = sections.slice(0, MAX_SUGGESTED_SECTIONS).map(({ anchor }) => `#${toSingleLine(anchor, 60)}`);
  const more = sections.length > anchors.length ? ` and ${sections.length - anchors.length} more` : '';
  const choices = anchors.length === 0 ? '' : ` It has ${anchors.join(', ')}${more}.`;
  return `This page has no section "${toSingleLine(heading, 60)}".${choices}`;
}

/**
 * @param id what `ctx show` calls the whole page
 * @param place its line is counted in `document`, and not in the file
 */
export function selectPagePart(id: string, title: string, document: string, { heading, line }: PagePlace): PagePart {
  const sections = listSections(document);
  const section =
    heading === undefined
      ? sections.findLast((candidate) => candidate.line <= (line ?? 0))
      : findSection(sections, heading, line);
  if (section !== undefined) {
    const notice = `This is one section. For the whole page: ${shellCommand`ctx show ${escapeLine(id)}`}`;
    return { section, notice, text: document.slice(section.start, section.end).trimEnd() };
  }
  if (heading === undefined || meansHeading(heading, title)) return { text: document };
  const problem = describeMissing(heading, sections);
  return { text: document, problem, notice: problem };
}

/**
 * Replaces each version's document with one of its sections.
 * @param reference what the user has typed
 */
export function selectRecordPart(versions: readonly EntryView[], reference: string, heading: string) {
  const id = parseSectionReference(reference)?.page ?? String(versions[0]?.number);
  const parts = versions.map(({ title, content }) =>
    selectPagePart(id, title, getRecordBody(content) ?? '', { heading }),
  );
  const entries = versions.map((version, index) => {
    const { section, text = '' } = parts[index] ?? {};
    return section === undefined ? version : { ...version, content: replaceDocument(version.content, text) };
  });
  return { entries, notice: parts[0]?.notice };
}
