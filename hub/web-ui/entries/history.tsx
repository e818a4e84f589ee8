/** An entry's versions, and the replacements that its replacement chain doesn't show: those across projects. */

import type { JSX } from 'preact';
import type { RelatedEntry } from '../../../core/model/entry/stage';
import { toLatestVersionPath } from '../../../core/model/protocol/entry-link';
import type { EntryDetail } from '../../../core/model/protocol/web-api';
import { formatFullDay, Link } from '../common/components';
import * as state from '../state/state';

const Related = ({
  label,
  entries,
}: {
  readonly label: string;
  readonly entries: readonly RelatedEntry[];
}): JSX.Element => (
  <>
    {entries.map(({ number = 0, project, title }) => (
      <p key={number}>
        {label} #{number} from {project}:{' '}
        <Link href={toLatestVersionPath(number)}>
          <bdi>{title}</bdi>
        </Link>
      </p>
    ))}
  </>
);

export function History({ entry: { history, successor, chain } }: { readonly entry: EntryDetail }): JSX.Element {
  const { versions, omitted } = history;
  const isOutsideChain = ({ number }: RelatedEntry): boolean => chain.every((link) => link.number !== number);
  const replaces = history.replaces.filter(isOutsideChain);
  // Leave out the main successor, because a notice above the title already names it.
  const successors = history.replaced_by.filter(isOutsideChain).filter(({ number }) => number !== successor?.number);
  if (versions.length + replaces.length + successors.length < 2) return <></>;

  return (
    <details class="history">
      <summary>History</summary>
      <div class="text">
        {omitted === 0 ? null : <p>The first {omitted} versions aren’t shown. To see all, run “ctx history”.</p>}
        {versions.map(({ sequence, received_at, summary, removed, added }) => (
          <div key={sequence}>
            <p>
              {formatFullDay(received_at)} ·{' '}
              <Link href={state.entryHref(sequence)}>
                <bdi>{summary}</bdi>
              </Link>
            </p>
            {removed.length + added.length === 0 ? null : (
              <pre>
                {removed.map((line, index) => (
                  <del key={index}>{`- ${line}\n`}</del>
                ))}
                {added.map((line, index) => (
                  <ins key={index}>{`+ ${line}\n`}</ins>
                ))}
              </pre>
            )}
          </div>
        ))}
        <Related label="Replaces" entries={replaces} />
        <Related label="Replaced by" entries={successors} />
      </div>
    </details>
  );
}
