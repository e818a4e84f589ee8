/** The body of a rule's page: why the rule exists, what it checks, and which projects follow it. */

import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { SourceAdoption } from '../../../core/model/protocol/adoption-api';
import type { EntryDetail, SharedRule } from '../../../core/model/protocol/web-api';
import { describeExceptionScope } from '../../../core/rules/adoption/adoption-wording';
import { type SummaryField, summarizeRule } from '../../../core/rules/formats/summary-fields';
import type { SummaryText } from '../../../core/rules/patterns/pattern-summary';
import { formatCount, Link } from '../common/components';
import { entryList, fetchRuleAdoption, rulesHref } from '../state/state';

/** How many exceptions a rule's page shows. The Rules screen lists the rest. */
const MAX_EXCEPTIONS = 5;

const Field = ({ name, children }: { readonly name: string; readonly children: ComponentChildren }): JSX.Element => (
  <section>
    <h2>{name}</h2>
    <div class="text">{children}</div>
  </section>
);

const Summary = ({ text }: { readonly text: SummaryText }): JSX.Element => (
  <bdi>{text.map((part, index) => (typeof part === 'string' ? part : <code key={index}>{part.code}</code>))}</bdi>
);

const SettingField = ({ field: { name, items } }: { readonly field: SummaryField }): JSX.Element => (
  <Field name={name}>
    {items.map(({ text, notes }, index) => (
      <p key={index} class="setting">
        <Summary text={text} />
        {notes.map((note, noteIndex) => (
          <small key={noteIndex}>
            <Summary text={note} />
          </small>
        ))}
      </p>
    ))}
  </Field>
);

function Adoption({ source, rule }: { readonly source: string; readonly rule: string }): JSX.Element | null {
  const [adoption, setAdoption] = useState<SourceAdoption>();
  // The list changes with every new entry and retraction, either of which can change the report.
  const list = entryList.value;
  useEffect(() => {
    const request = new AbortController();
    void fetchRuleAdoption(source, rule, request.signal).then(
      (result) => request.signal.aborted || setAdoption(result),
    );
    return () => request.abort();
  }, [source, rule, list]);

  const counts = adoption?.rules.find((candidate) => candidate.rule === rule)?.counts;
  if (counts === undefined) return null;
  const followers = counts.current + counts.behind + counts.off;
  const exceptions = (adoption?.statuses ?? []).flatMap(({ project, exceptions: projectExceptions }) =>
    projectExceptions.map((exception) => ({ project, exception })),
  );
  const href = rulesHref({ source, rule });

  return (
    <>
      <Field name="Followers">
        {followers === 0 ? (
          <p>
            None yet. To follow it, run <code>ctx rules follow {source}</code>.
          </p>
        ) : (
          <p>
            <Link href={href}>{formatCount(followers, 'project')}</Link>
            {counts.behind === 0 ? '' : `, ${counts.behind} of them behind`}
          </p>
        )}
      </Field>
      {exceptions.length === 0 ? null : (
        <Field name="Exceptions">
          {exceptions.slice(0, MAX_EXCEPTIONS).map(({ project, exception }, index) => (
            <p key={index}>
              <b>{project}</b>, <bdi>{describeExceptionScope(exception)}</bdi>: <bdi>{exception.reason}</bdi>
            </p>
          ))}
          {exceptions.length > MAX_EXCEPTIONS ? (
            <p>
              <Link href={href}>Show all {exceptions.length}</Link>
            </p>
          ) : null}
        </Field>
      )}
    </>
  );
}

interface RuleFieldsProps {
  readonly entry: EntryDetail;
  readonly rule: SharedRule;
  readonly renderMarkdown: (text: string) => JSX.Element;
}

export const RuleFields = ({ entry, rule, renderMarkdown }: RuleFieldsProps): JSX.Element => (
  <div class="fields rule-fields">
    {rule.reason === '' ? null : (
      <section>
        <h2>Reason</h2>
        {renderMarkdown(rule.reason)}
      </section>
    )}
    {summarizeRule(rule).map((field) => (
      <SettingField key={field.name} field={field} />
    ))}
    <Field name="Source">
      <p>
        <code>{rule.file}</code> in {entry.origin}
      </p>
    </Field>
    <Adoption source={entry.origin} rule={rule.name} />
  </div>
);
