namespace Tenure.Kubernetes.Api;

/// <summary>How a request is sent.</summary>
internal enum RequestKind
{
    /// <summary>The caller gets the whole response.</summary>
    Plain,

    /// <summary>It must also get through while the thread pool is starved, and may then be sent twice.</summary>
    Renewal,

    /// <summary>The caller gets the response as soon as its headers have arrived.</summary>
    Watch,

    /// <summary>It asks for a table of objects, and may take long, because the server reads each of them.</summary>
    List,
}
