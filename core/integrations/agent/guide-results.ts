/** Formats guides for a model. Like an entry, a guide is quoted data, and so is its path. */

import { type GuideView, listGuideDetails, type PagePlace } from '../../documents/guides/guide';
import { DEPRECATED_NOTICE, describeFacts } from '../../documents/guides/guide-facts';
import { toDocumentLine, toFileLine } from '../../documents/guides/line-map';
import { utf8Length } from '../../model/entry/entry';
import { escapeInvisible, escapeLine, toSafeName, toSingleLine, wrapInFence } from '../../model/entry/untrusted-text';
import { findGuidePassage } from '../../reading/search/guide-passage';
import { listPassageLines } from '../../reading/search/passage';
import type { Hit } from '../../reading/search/rank';
import { findPagePart, offerGuideSection } from './page-sections';

export interface RequestedGuide extends GuideView, PagePlace {}

export function formatGuideSummary(hit: Hit<GuideView>, position: number): string {
  const { id, origin, title } = hit.entry;
  const passage = findGuidePassage(hit, position);

  const fields = [offerGuideSection(hit.entry, passage) ?? `${escapeLine(id)}:${passage.line}`, 'guide'];
  // Another project's ID starts with its name.
  if (origin === undefined) fields.push('this project');
  fields.push(...listGuideDetails(hit.entry));
  if (hit.via === 'meaning') fields.push('related by meaning');

  const lines = [fields.join(' · '), toSingleLine(title), ...listPassageLines(passage).map(({ text }) => text)];
  return `${lines.join('\n  ')}\n`;
}

/** Cuts text at the end of a line, unless the first line is already too long. */
function takeLines(text: string, maxBytes: number): string {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(Math.max(0, maxBytes)));
  const lineEnd = text.lastIndexOf('\n', read);
  return text.slice(0, read === text.length || lineEnd <= 0 ? read : lineEnd);
}

/**
 * Formats a guide or one of its sections. If it doesn't fit, it is shown from the requested line on, with a note that
 * says where to continue.
 */
export function formatFullGuide(guide: RequestedGuide, maxBytes = Infinity): string {
  const { id, origin, title, document, lineMap, facts } = guide;
  const line = guide.line && toDocumentLine(lineMap, guide.line);
  const { section, outline, note } = findPagePart(title, document, { heading: guide.heading, line }, maxBytes);

  const heading = origin === undefined ? "This project's guide" : `Guide · \`${toSafeName(origin)}\``;
  const warning = facts?.deprecated ? `${DEPRECATED_NOTICE}\n\n` : '';
  const titleLine = `${toSingleLine(title)} (${toSingleLine(id, 200)})`;
  const opening = `${[titleLine, ...describeFacts(facts)].join('\n')}\n\n`;
  const closing = outline === '' ? '' : `\n\n${outline}`;
  const render = (text: string): string =>
    `## ${heading}\n\n${warning}${wrapInFence(opening + text + closing)}\n\n${note}`;
  // Measure the whole output, because both fences grow with the longest run of backticks in the text.
  const measure = (text: string): number => utf8Length(render(text));

  const whole = escapeInvisible(document.slice(section?.start, section?.end).trimEnd());
  if (measure(whole) <= maxBytes) return render(whole);

  // Take as many lines as fit. A section is shown from its start, and a whole guide from the requested line.
  const lines = whole.split('\n');
  const firstLine = section?.line ?? 1;
  const requestedLine = Math.min(Math.max(line ?? 1, 1), lines.length);
  const start = section === undefined ? requestedLine - 1 : 0;
  const room = maxBytes - measure('');
  const part = takeLines(lines.slice(start).join('\n'), room);
  // A part that is mostly backticks also lengthens both fences, so it gets only a third of the room.
  const text = measure(part) <= maxBytes ? part : takeLines(part, Math.floor(room / 3));

  // Say which part this is, and where the next one starts. Both are line numbers in the guide's file.
  const next = start + text.split('\n').length;
  const advice = next >= lines.length ? '' : ` To read on, end its ID with :${toFileLine(lineMap, firstLine + next)}.`;
  const cutNote = text.length < (lines[start]?.length ?? 0) ? ' That line is too long, and was cut off.' : '';
  return `${render(text)}This is only a part of the guide, from line ${toFileLine(lineMap, firstLine + start)}.${cutNote}${advice}\n\n`;
}
