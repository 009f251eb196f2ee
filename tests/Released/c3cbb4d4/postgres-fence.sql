CREATE TABLE public.tenure_fence (
    scope text NOT NULL,
    format integer NOT NULL,
    number bigint NOT NULL,
    token text
);
INSERT INTO public.tenure_fence VALUES ('job', 1, 34, 'job#34@worker');
INSERT INTO public.tenure_fence VALUES ('orders/', 1, 0, NULL);
INSERT INTO public.tenure_fence VALUES ('orders%2Facme', 1, 34, 'orders%2Facme#34@worker');
ALTER TABLE ONLY public.tenure_fence
    ADD CONSTRAINT tenure_fence_pkey PRIMARY KEY (scope);
