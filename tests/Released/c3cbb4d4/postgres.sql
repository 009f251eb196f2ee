CREATE TABLE public.tenure_election (
    election text NOT NULL,
    token bigint NOT NULL,
    holder text,
    lease_id uuid,
    expires timestamp with time zone NOT NULL
);
INSERT INTO public.tenure_election VALUES ('job', 4, 'worker', '80e316f0-b7ea-0d12-1a4f-c8d47b812f11', '2027-01-09 18:47:54.438199+00');
ALTER TABLE ONLY public.tenure_election
    ADD CONSTRAINT tenure_election_pkey PRIMARY KEY (election);
