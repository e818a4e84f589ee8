/** Finds the section in which a team writes a decision's context, the decision itself, and so on. */

import { classifyFieldName, isSummaryHeading, normalizeFieldName } from '../formats/field-names';
import type { Section } from './outline';
import { getNameKey } from './style';

/** Other names for these sections, best first. They are too vague for reading, but good enough for placing a text. */
const LOOSE_NAMES: Readonly<Record<string, readonly RegExp[]>> = {
  context: [
    /\b(?:[ck]onte(?:x|ks)t|background|motivation|problem|ba[kg]grun|tausta|baglam|latar belakang|boi canh)/,
    /^(?:why|the issue|current (?:state|situation)|purpose|goals?|objectives?|question|description)\b/,
  ],
  decision: [
    /^(?:\w+ )?(?:decisions?|decided|decisiones|decisoes|entscheidungen)(?: made| taken| outcomes?| summary| statement)?$(?<!(?:related|previous|open|other) \w+)/,
    /^(?:beslut|paatos|karar|rozhodnut|рішення|keputusan|quyet|dontes|decizi)/,
    /^(?:(?:proposed|chosen|selected|recommended|the) (?:solution|design|approach|changes?|option|architecture)|recommendation|conclusion|what)$/,
  ],
  consequence: [
    /^(?!posit|negat)(?:\w+ )?(?:consequence|implication|konsekvens|seuraukset|sonuclar|dusledky|наслідки)/,
  ],
};

/** Drops a letter or Roman number before a name, and a remark or anchor after it. */
const toBareName = (name: string): string =>
  name.replace(/^(?:[IVX]+|[A-Z])[.)] /, '').replace(/(?<=.)(?:[:({]| [-–—] ).*/, '');

/** @returns the section with this name or meaning. A subsection counts only if no section above its level fits. */
export function findSection(sections: readonly Section[], wanted: string): Section | undefined {
  const key = getNameKey(wanted);
  const tests: ((name: string) => boolean)[] = [
    (name) => normalizeFieldName(name) === normalizeFieldName(wanted),
    (name) => getNameKey(name) === key && normalizeFieldName(name).startsWith(key),
    (name) => getNameKey(name) === key,
    ...(Object.hasOwn(LOOSE_NAMES, key) ? (LOOSE_NAMES[key] ?? []) : []).map(
      (pattern) => (name: string) => classifyFieldName(name) === undefined && pattern.test(normalizeFieldName(name)),
    ),
  ];
  return tests
    .flatMap((test) => sections.filter(({ name }) => test(name) || test(toBareName(name))))
    .sort((a, b) => a.heading.level - b.heading.level)[0];
}

/**
 * Finds the sections that get a new record's context and its decision.
 * @param sections those for prose
 */
export function findMainSections(sections: readonly Section[]): Record<'context' | 'decision', Section | undefined> {
  const summary = sections.find(({ name }) => isSummaryHeading(name));
  const found = findSection(sections, 'context');
  const isSideNote = /^(?:goals?|objectives?|additional)\b/i.test(found?.name ?? '');
  const context = (isSideNote ? findSection(sections, 'rationale') : undefined) ?? found;
  const decision = findSection(sections, 'decision') ?? summary ?? findSection(sections, 'design');
  const isKnownLanguage = sections.some(({ name }) => classifyFieldName(name) ?? /option|alternativ/i.test(name));

  // Whatever a team calls it, the section that leads straight to the decision states the problem.
  const [first, second] = sections;
  const isLeadIn =
    first !== undefined &&
    second === decision &&
    first !== summary &&
    classifyFieldName(first.name) === undefined &&
    !/option|alternativ|content/i.test(first.name);
  if (context !== undefined || decision !== undefined || isKnownLanguage)
    return {
      context: context ?? (isLeadIn && decision ? first : undefined) ?? findSection(sections, 'rationale') ?? summary,
      decision,
    };

  // In any language, a record starts with the problem, and ends with the decision and its consequences.
  const top = sections.filter(({ heading }) => heading.level === sections[0]?.heading.level);
  return { context: top[0], decision: top.at(top.length > 2 ? -2 : -1) };
}
