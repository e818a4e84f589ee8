/** The fields of a rule's page that say which projects follow it. */

import { useEffect, useState } from 'preact/hooks';
import type { SourceAdoption } from '../../../core/model/protocol/adoption-api';
import { buildField, buildHref } from '../../../core/reading/page/page-data';
import { element, type PageNode } from '../../../core/reading/page/tree';
import { describeExceptionScope } from '../../../core/rules/adoption/adoption-wording';
import { formatCount } from '../common/components';
import { entryList, fetchRuleAdoption, rulesHref } from '../state/state';

/** How many exceptions a rule's page shows. The Rules screen lists the rest. */
const MAX_EXCEPTIONS = 5;

/** @param rule undefined if the page isn't a rule's */
export function useAdoption(source: string, rule: string | undefined): SourceAdoption | undefined {
  const [adoption, setAdoption] = useState<SourceAdoption>();
  // The list changes with every new entry and retraction, either of which can change the report.
  const list = rule && entryList.value;
  useEffect(() => {
    const request = new AbortController();
    if (rule !== undefined)
      void fetchRuleAdoption(source, rule, request.signal).then(
        (result) => request.signal.aborted || setAdoption(result),
      );
    return () => request.abort();
  }, [source, rule, list]);
  return adoption;
}

export function buildAdoption(
  adoption: SourceAdoption | undefined,
  source: string,
  rule: string | undefined,
): PageNode {
  const counts = adoption?.rules.find((candidate) => candidate.rule === rule)?.counts;
  if (adoption === undefined || counts === undefined) return [];
  const href = rulesHref({ source, rule });

  const followerCount = counts.current + counts.behind + counts.off;
  const behind = counts.behind === 0 ? '' : `, ${counts.behind} of them behind`;
  const followers =
    followerCount === 0
      ? ['None yet. To follow it, run ', element('code', {}, `ctx rules follow ${source}`), '.']
      : [buildHref(href, formatCount(followerCount, 'project')), behind];

  const exceptions = (adoption.statuses ?? []).flatMap(({ project, exceptions: own }) =>
    own.map((exception): PageNode => {
      const [scope, reason] = [describeExceptionScope(exception), exception.reason].map((text) =>
        element('bdi', {}, text),
      );
      return element('p', {}, element('b', {}, project), ', ', scope ?? '', ': ', reason ?? '');
    }),
  );
  const shown = exceptions.slice(0, MAX_EXCEPTIONS);
  if (exceptions.length > MAX_EXCEPTIONS) shown.push(buildHref(href, `Show all ${exceptions.length}`));
  return [buildField('Followers', followers), shown.length === 0 ? [] : buildField('Exceptions', shown)];
}
