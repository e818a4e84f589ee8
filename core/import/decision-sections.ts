/** Finds the sections that each contain one decision, at any heading level. No I/O. */
import { isStandardFieldName, classifyFieldName } from './field-names';
import { findLabeledParts } from './labels';
import { isLogTitle } from './source-locations';
import type { Section } from './section-tree';

/** Returns the standard fields directly within a section, whether written as labels or subheadings. */
function partsOf({ text, sections }: Section): ReadonlySet<string> {
  const named = [...findLabeledParts(text).values.map(({ name }) => name), ...sections.map(({ title }) => title)];
  return new Set(named.filter(isStandardFieldName).map((name) => classifyFieldName(name) ?? 'consequence'));
}

/** Matches a heading such as `Decision: use Redis`. */
const NAMED_DECISION =
  /^(?:decision|entscheidung|décision|decisión|decisão|decisione|beslissing|decyzja)[ \d]*[:–—-]\s*\S/i;

/** Drops unfilled parts, such as a blank template at the top of a log, but keeps their subsections. */
const filled = (sections: readonly Section[]): readonly Section[] =>
  sections.flatMap((each) => {
    const isForm = each.text.trim() !== '' || (each.sections.length === 0 && isStandardFieldName(each.title));
    return isForm && !/[\p{L}\p{N}]/u.test(each.text) ? filled(each.sections) : [each];
  });

/** Groups a flat run of headings (Decision, Rationale, Decision, …) into one section per decision. */
export function groupDecisionParts(section: Section): Section {
  const sections = filled(section.sections);
  const start = sections.findIndex(({ title }) => isStandardFieldName(title) || NAMED_DECISION.test(title));
  const firstPart = classifyFieldName(sections[start]?.title ?? '');
  const begins = ({ title }: Section): boolean =>
    NAMED_DECISION.test(title) || (isStandardFieldName(title) && classifyFieldName(title) === firstPart);
  const isFlat =
    sections.some(({ title }) => isStandardFieldName(title)) &&
    (sections.filter(begins).length > 1 || sections.some(({ title }) => NAMED_DECISION.test(title)));
  if (!isFlat) return { ...section, sections: sections.map(groupDecisionParts) };
  const units: Section[] = [];
  for (const each of sections.slice(start)) {
    const last = units.at(-1);
    if (last !== undefined && !begins(each)) {
      units[units.length - 1] = { ...last, whole: last.whole + each.whole, sections: [...last.sections, each] };
    } else if (NAMED_DECISION.test(each.title)) units.push(each);
    else units.push({ title: '', text: '', whole: each.whole, sections: [each] });
  }
  return { ...section, sections: [...sections.slice(0, start), ...units] };
}

/** Returns the section if it has several decision fields. Otherwise, searches its subsections. */
function unitsBelow(section: Section, depth = 0): readonly Section[] {
  const own = partsOf(section);
  if (own.size >= 2 || depth > 6) return [section];
  const below = section.sections
    .filter(({ title }) => !isStandardFieldName(title))
    .flatMap((each) => unitsBelow(each, depth + 1));
  return own.size === 1 && below.length < 2 ? [section] : below;
}

/** Finds sibling sections whose parts have the same names. Comparing siblings works in any language. */
export function findParallelSections({ sections }: Section): readonly Section[] {
  const names = sections.flatMap((each) => [...new Set(each.sections.map(({ title }) => title))]);
  const isAlike = new Set(names).size < names.length;
  return isAlike ? sections.filter((each) => each.sections.length > 0) : sections.flatMap(findParallelSections);
}

/** Returns the sections that are decisions. The result is empty if the text contains fewer than two decisions. */
export function findDecisionSections(root: Section): readonly Section[] {
  const units = unitsBelow(root);
  const [only] = units;
  const [first] = root.sections;
  if (units.length < 2) return only !== root && only !== first && isLogTitle(first?.title ?? '') ? units : [];
  // A single decision may group its parts under headings such as Summary and Details, but in that case each part
  // appears only once.
  const parts = units.flatMap((unit) => [...partsOf(unit)]);
  return new Set(parts).size < parts.length ? units : [];
}
