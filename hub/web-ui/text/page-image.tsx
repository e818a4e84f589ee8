/** An image that the hub publishes for a page. It opens at full size. */

import { useSignal } from '@preact/signals';
import type { JSX, RefObject } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { fetchFromHub, hasTabSession } from '../state/state';

interface ImageProps {
  readonly src: string;
  readonly alt?: string;
  /** Undefined if the image is inside a link. A click then follows the link instead of enlarging the image. */
  readonly tabindex?: number;
}

/** An empty image, which reserves the space until the real one scrolls into view. */
const BLANK = 'data:image/svg+xml,<svg xmlns="http://www.w3.org/2000/svg"/>';

/**
 * Fetches an image as a `data:` URL. A `blob:` URL would have the hub's origin, so an SVG could run a script there once
 * it is opened.
 */
async function fetchAsData(src: string, signal: AbortSignal): Promise<string> {
  const response = await fetchFromHub(src, { signal });
  const reader = new FileReader();
  reader.readAsDataURL(await response.blob());
  await new Promise((resolve) => reader.addEventListener('loadend', resolve));
  return reader.result as string;
}

/**
 * Returns the `src` for an image. Some tabs sign in with a header instead of a cookie, and a browser can't send that
 * header for an `<img>`. Such a tab fetches the image itself when it scrolls into view.
 */
function useSource(src: string, image: RefObject<HTMLImageElement | null>): string {
  const data = useSignal(BLANK);
  useEffect(() => {
    if (!hasTabSession() || image.current === null) return undefined;
    const leaving = new AbortController();
    const show = (source: string): string => (data.value = source);
    const observer = new IntersectionObserver((entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      observer.disconnect();
      // If the request fails, show an invalid image, so that the browser reports the failure as it does for any image.
      fetchAsData(src, leaving.signal).then(show, () => show('data:,'));
    });
    observer.observe(image.current);
    return () => {
      observer.disconnect();
      leaving.abort();
    };
  }, [src]);
  return hasTabSession() ? data.value : src;
}

const showModal = (dialog: HTMLDialogElement | null): void => dialog?.showModal();

export function PageImage({ src, alt = '', tabindex, ...attributes }: ImageProps): JSX.Element {
  const imageRef = useRef<HTMLImageElement>(null);
  const source = useSource(src, imageRef);
  const isOpen = useSignal(false);
  const hasFailed = useSignal(false);

  if (hasFailed.value)
    return (
      <span>
        Image{alt && `: ${alt}`} <span class="muted">(couldn’t be loaded)</span>
      </span>
    );

  const image = (
    <img
      ref={imageRef}
      loading="lazy"
      {...attributes}
      alt={alt}
      src={source}
      onError={() => (hasFailed.value = true)}
    />
  );
  if (tabindex === undefined) return image;

  return (
    <>
      <button
        type="button"
        class="picture"
        aria-label={`Enlarge the image ${alt}`}
        onClick={() => (isOpen.value = true)}
      >
        {image}
      </button>
      {isOpen.value ? (
        <dialog
          ref={showModal}
          class="full-size"
          aria-label="Image at full size"
          onClick={({ currentTarget }) => currentTarget.close()}
          onClose={() => (isOpen.value = false)}
          // Otherwise, Escape would also close the page.
          onKeyDown={(event) => event.stopPropagation()}
        >
          <button type="button">Close</button>
          <img src={source} alt={alt} />
        </dialog>
      ) : null}
    </>
  );
}
