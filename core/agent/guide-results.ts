/** Formats guides for a model. Like an entry, a guide is quoted data, and so is its path. No I/O. */
import { utf8Length } from '../entry/entry';
import { escapeInvisible, escapeLine, toSafeName, toSingleLine, wrapInFence } from '../entry/untrusted-text';
import type { GuideView } from '../guides/guide';
import { toDocumentLine, toFileLine } from '../guides/line-map';
import { findGuidePassage } from '../search/guide-passage';
import type { Hit } from '../search/rank';

/** A guide that was asked for, perhaps at a line of its file. */
export interface RequestedGuide extends GuideView {
  readonly line?: number | undefined;
}

export function formatGuideSummary(hit: Hit<GuideView>, position: number): string {
  const { id, origin = 'this project', title } = hit.entry;
  const { passage, line } = findGuidePassage(hit, position);
  const lines = [`${escapeLine(id)}:${line} · guide · ${origin}`, toSingleLine(title), passage];
  return `${lines.filter(Boolean).join('\n  ')}\n`;
}

/** Cuts text at the end of a line, unless the first line is already too long. */
function takeLines(text: string, maxBytes: number): string {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(Math.max(0, maxBytes)));
  const lineEnd = text.lastIndexOf('\n', read);
  return text.slice(0, read === text.length || lineEnd <= 0 ? read : lineEnd);
}

/** A guide that doesn't fit is shown from the requested line on, so that an agent can read it in parts. */
export function formatFullGuide(guide: RequestedGuide, maxBytes = Infinity): string {
  const { id, origin, title, lineMap, line = 1 } = guide;
  const heading = origin === undefined ? "This project's guide" : `Guide · \`${toSafeName(origin)}\``;
  const opening = `${toSingleLine(title)} (${toSingleLine(id, 200)})\n\n`;
  const document = escapeInvisible(guide.document);
  const render = (text: string): string => `## ${heading}\n\n${wrapInFence(opening + text)}\n\n`;
  // Both fences grow with the longest run of backticks.
  const measure = (text: string): number => utf8Length(render(text));
  if (measure(document) <= maxBytes) return render(document);
  const lines = document.split('\n');
  const start = Math.min(toDocumentLine(lineMap, line), lines.length);
  const room = maxBytes - measure('');
  const part = takeLines(lines.slice(start - 1).join('\n'), room);
  const text = measure(part) <= maxBytes ? part : takeLines(part, Math.floor(room / 3));
  const next = start + text.split('\n').length;
  const advice = next > lines.length ? '' : ` To read on, end its ID with :${toFileLine(lineMap, next)}.`;
  const cutNote = text.length < (lines[start - 1]?.length ?? 0) ? ' That line is too long, and was cut off.' : '';
  return `${render(text)}This is only a part of the guide, from line ${toFileLine(lineMap, start)}.${cutNote}${advice}\n\n`;
}
