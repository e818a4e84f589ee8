/** Finds the sections that each contain one decision, at any heading level. */

import { isStandardFieldName, classifyFieldName, normalizeFieldName } from './field-names';
import { findLabeledParts } from './labels';
import type { Section } from './section-tree';
import { isLogTitle } from './source-locations';

/** Returns the standard fields directly within a section, whether written as labels or subheadings. */
function listStandardFields({ text, sections }: Section): ReadonlySet<string> {
  const partNames = [...findLabeledParts(text).parts.map(({ name }) => name), ...sections.map(({ title }) => title)];
  return new Set(partNames.filter(isStandardFieldName).map((name) => classifyFieldName(name) ?? 'consequence'));
}

/** Matches a heading such as `Decision: use Redis`. */
const DECISION_HEADING =
  /^(?:decision|entscheidung|décision|decisión|decisão|decisione|beslissing|decyzja)[ \d]*[:–—-]\s*\S/i;

/** Drops unfilled parts, such as a blank template at the top of a log, but keeps their subsections. */
const dropEmptySections = (sections: readonly Section[]): readonly Section[] =>
  sections.flatMap((subsection) => {
    const isFillablePart =
      subsection.text.trim() !== '' || (subsection.sections.length === 0 && isStandardFieldName(subsection.title));
    const isUnfilled = isFillablePart && !/[\p{L}\p{N}]/u.test(subsection.text);
    return isUnfilled ? dropEmptySections(subsection.sections) : [subsection];
  });

/** Groups a flat run of headings (Decision, Rationale, Decision, …) into one section per decision. */
export function groupDecisionParts(section: Section): Section {
  const sections = dropEmptySections(section.sections);
  const startIndex = sections.findIndex(({ title }) => isStandardFieldName(title) || DECISION_HEADING.test(title));
  const firstName = sections[startIndex]?.title ?? '';
  const firstFieldName = classifyFieldName(firstName);
  const isLog = section.title === '' || isLogTitle(section.title);

  // The next decision starts where the first field comes again. But one record may also have two sections for the same
  // field, such as Context and Problem, so another name for the field is accepted only in a log.
  const repeatsFirstField = ({ title }: Section, index: number): boolean => {
    if (!isStandardFieldName(title) || classifyFieldName(title) !== firstFieldName) return false;
    const isSameName = normalizeFieldName(title) === normalizeFieldName(firstName);
    const followsSameField = classifyFieldName(sections[index - 1]?.title ?? '') === firstFieldName;
    if (followsSameField) return isSameName && firstFieldName === 'decision';
    return isSameName || isLog;
  };
  const decisionStarts = new Set(
    sections.filter(
      (subsection, index) => DECISION_HEADING.test(subsection.title) || repeatsFirstField(subsection, index),
    ),
  );

  const isFlat =
    sections.some(({ title }) => isStandardFieldName(title)) &&
    (decisionStarts.size > 1 || sections.some(({ title }) => DECISION_HEADING.test(title)));
  if (!isFlat) return { ...section, sections: sections.map(groupDecisionParts) };

  // Each section either starts a decision, or becomes a subsection of the current one.
  const decisionSections: Section[] = [];
  for (const subsection of sections.slice(startIndex)) {
    const currentDecision = decisionSections.at(-1);
    if (currentDecision !== undefined && !decisionStarts.has(subsection)) {
      decisionSections[decisionSections.length - 1] = {
        ...currentDecision,
        fullText: currentDecision.fullText + subsection.fullText,
        sections: [...currentDecision.sections, subsection],
      };
    } else if (DECISION_HEADING.test(subsection.title)) decisionSections.push(subsection);
    else decisionSections.push({ title: '', text: '', fullText: subsection.fullText, sections: [subsection] });
  }
  return { ...section, sections: [...sections.slice(0, startIndex), ...decisionSections] };
}

/** Returns the section if it has several decision fields. Otherwise, searches its subsections. */
function findDecisionCandidates(section: Section, depth = 0): readonly Section[] {
  const standardFields = listStandardFields(section);
  if (standardFields.size >= 2 || depth > 6) return [section];
  const nestedCandidates = section.sections
    .filter(({ title }) => !isStandardFieldName(title))
    .flatMap((subsection) => findDecisionCandidates(subsection, depth + 1));
  return standardFields.size === 1 && nestedCandidates.length < 2 ? [section] : nestedCandidates;
}

/** Finds sibling sections whose parts have the same names. Comparing siblings works in any language. */
export function findParallelSections({ sections }: Section): readonly Section[] {
  const names = sections.flatMap((subsection) => [...new Set(subsection.sections.map(({ title }) => title))]);
  const hasRepeatedNames = new Set(names).size < names.length;
  return hasRepeatedNames
    ? sections.filter((subsection) => subsection.sections.length > 0)
    : sections.flatMap(findParallelSections);
}

/** Returns the sections that are decisions. A lone one is returned only if the first heading calls the file a log. */
export function findDecisionSections(root: Section): readonly Section[] {
  const decisionSections = findDecisionCandidates(root);
  const [onlyCandidate] = decisionSections;
  const [firstSection] = root.sections;
  if (decisionSections.length < 2) {
    const isBelowTitle = onlyCandidate !== root && onlyCandidate !== firstSection;
    return isBelowTitle && isLogTitle(firstSection?.title ?? '') ? decisionSections : [];
  }

  // A single decision may group its parts under headings such as Summary and Details, but in that case each part
  // appears only once.
  const fieldNames = decisionSections.flatMap((decisionSection) => [...listStandardFields(decisionSection)]);
  return new Set(fieldNames).size < fieldNames.length ? decisionSections : [];
}
