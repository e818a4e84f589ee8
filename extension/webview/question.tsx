/** A page on which the user reads rules before anything is written or shared, and may choose among them. */

import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { pluralize } from '../../core/base/units';
import { Article, Text } from '../../core/reading/components/article';
import { Printed } from '../../core/reading/components/printed';
import { ask } from './editor-api';
import type { QuestionPage } from './page-messages';

export function Question({ page }: { readonly page: QuestionPage }): JSX.Element {
  const { offers = [] } = page;
  const all = [...offers.keys()];
  const [chosen, setChosen] = useState(all);
  const isPartial = chosen.length > 0 && chosen.length < all.length;
  const toggle = (index: number): void =>
    setChosen(all.filter((other) => chosen.includes(other) !== (other === index)));

  return (
    <>
      <div class="bar answers">
        <button
          type="button"
          id="confirm"
          class="primary"
          disabled={all.length > 0 && chosen.length === 0}
          onClick={() => void ask({ kind: 'confirm', chosen })}
        >
          {all.length === 0 ? page.button : `${page.button} ${pluralize(chosen.length, 'Rule')}`}
        </button>
        {page.backButton && (
          <button type="button" class="secondary" onClick={() => void ask({ kind: 'back' })}>
            {page.backButton}
          </button>
        )}
        {all.length > 1 && (
          <label>
            <input
              type="checkbox"
              checked={chosen.length === all.length}
              indeterminate={isPartial}
              onChange={() => setChosen(chosen.length === all.length ? [] : all)}
            />{' '}
            Select all
          </label>
        )}
        <span>{isPartial ? "Rules that the source adds later won't be followed." : page.question}</span>
      </div>
      <Article page={page.article}>
        {offers.map(({ name, title, count, text }, index) => (
          <div key={name} class="offer">
            <input
              type="checkbox"
              checked={chosen.includes(index)}
              aria-label={`${page.button} ${name}`}
              onChange={() => toggle(index)}
            />
            <details open={offers.length === 1}>
              <summary>
                <span class="muted">{count}</span>
                <Printed node={title} />
              </summary>
              <Text {...text} />
            </details>
          </div>
        ))}
      </Article>
    </>
  );
}
